package p2p

import (
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
)

// namespace has the process attributes for a network namespace of its own.
func namespace() *syscall.SysProcAttr { return &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET} }

// A bad link loses a packet in 20, and delays the others.
const (
	lossPercent = 5
	latency     = 100 * time.Millisecond
	here, there = "10.0.0.1", "10.0.0.2"
)

// badLink adds a network interface at whose other end is this host again: a packet from here to there
// arrives here, from there. No kernel module is needed, and no checksum changes.
func badLink(t *testing.T) {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	require.NoError(t, err)
	link, err := unix.NewIfreq("link0")
	require.NoError(t, err)
	link.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	require.NoError(t, unix.IoctlIfreq(fd, unix.TUNSETIFF, link))
	tun := os.NewFile(uintptr(fd), "link0") // Close ends its Read
	t.Cleanup(func() { _ = tun.Close() })
	out, err := exec.Command("sh", "-c", "ip link set lo up && ip addr add "+here+
		"/24 dev link0 && ip link set link0 up").CombinedOutput()
	require.NoError(t, err, "%s", out)

	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 1<<16)
	go func() {
		for p := range packets {
			<-time.After(time.Until(p.due))
			_, _ = tun.Write(p.data)
		}
	}()
	go func() {
		defer close(packets)
		for {
			data := make([]byte, 2048)
			n, err := tun.Read(data)
			if err != nil {
				return
			}
			if data[0]>>4 == 4 && rand.IntN(100) >= lossPercent {
				from, to := [4]byte(data[12:]), [4]byte(data[16:])
				copy(data[12:], to[:])
				copy(data[16:], from[:])
				packets <- packet{data[:n], time.Now().Add(latency)}
			}
		}
	}()
}

// Hosts with lost and late packets between them are a network as well.
func TestHost_OverABadLink(t *testing.T) {
	needs.Root(t)
	needs.Programs(t, "ip")
	const inside = "SMESHERY_TEST_BAD_LINK"
	if os.Getenv(inside) == "" {
		again := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
		again.Env, again.SysProcAttr = append(os.Environ(), inside+"=1"), namespace()
		out, err := again.CombinedOutput()
		require.NoError(t, err, "%s", out)
		t.Logf("%s", out)
		return
	}
	badLink(t)
	gossiptest.TestNetwork(t, 3, func(t *testing.T, n int) (nodes []gossip.Network) {
		var before []string
		for range n {
			c := localConfig(t, before...)
			c.Listen, c.MinPeers = []string{"/ip4/" + here + "/tcp/0"}, n-1
			h := listen(t, c)
			before = append(before, strings.Replace(h.Addrs()[0], here, there, 1))
			nodes = append(nodes, meshed{h})
		}
		return nodes
	})
}
