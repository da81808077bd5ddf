package commands

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// systemd and Kubernetes report any other exit status as a failure.
func TestRun_StoppedWhileItWaitsForTheDatabaseExitsWith0(t *testing.T) {
	needs.Time(t)
	silent, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer silent.Close()
	server := silent.Addr().String()
	node := launch(t, newDir(t), "run", "--preset=fastnet", "--genesis-time=2027-01-01T00:00:00Z", "--target=state",
		"--metrics-listener=", "--nats=nats://"+server, "--database=postgres://smeshery@"+server+"/smeshery")

	require.NoError(t, silent.SetDeadline(time.Now().Add(time.Minute)))
	connection, err := silent.Accept()
	require.NoError(t, err, node.Output())
	defer connection.Close()
	node.Interrupt()
}

func TestStandalone_StoppedDuringItsFirstStartHasNotFailed(t *testing.T) {
	needs.Time(t)
	dir, args := newDir(t), standalone(t, withoutDeadlines...)
	node := launch(t, dir, args...)
	node.AwaitMatch(`first start, genesis`)
	node.Interrupt()
	require.Empty(t, datadir.LastFailure(dir))

	node = launch(t, dir, args...)
	node.AwaitMatch(`API +public`)
	node.Interrupt()
}
