package split

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
)

// The nats-server of the distribution resumes by itself once the disk has space again.
// Versions that do not, such as the embedded one without bus.Server's repair, would need a
// restart.
func TestNATSServer_OnAFullDisk(t *testing.T) {
	disk := smalldisk.New(t, 2000)
	program, err := bus.NewProgram(t.Context(), disk.Dir, 0)
	require.NoError(t, err)
	server := natsProcess(program, t.TempDir())
	s := &Split{}
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(func() { cancel(); s.nruns.Wait() })
	notify := func(format string, args ...any) { t.Logf(format, args...) }
	s.nruns.Go(func() { server.Supervise(ctx, notify) })
	s.Bus, err = connect(ctx, program)
	require.NoError(t, err)
	t.Cleanup(s.Bus.Close)
	owner, err := bus.Connect(bus.Config{Service: contract.ActivationService, URL: program.URL, Credentials: program.Credentials}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(owner.Close)

	put := func(body string) error {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		out, err := contract.GossipOut(contract.TopicATX).Outgoing([]byte(body))
		require.NoError(t, err)
		return errors.Join(owner.Publish(ctx, []bus.StreamMessage{{ID: body, Outgoing: out}})...)
	}
	require.NoError(t, put("before"))
	disk.Fill()
	require.Error(t, put(string(make([]byte, 100_000))))
	disk.Free()
	require.Eventually(t, func() bool { return put("after") == nil }, 30*time.Second, 10*time.Millisecond)
}
