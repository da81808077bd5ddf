package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// program starts a server with a port, and waits until it accepts connections.
func program(t *testing.T) *natstest.Server {
	t.Helper()
	p := natstest.New(t, t.TempDir())
	runProgram(t, p)
	return p
}

// runProgram starts a server, and waits until it accepts connections.
func runProgram(t *testing.T, p *natstest.Server) (stop func()) {
	t.Helper()
	stop = p.Run(t)
	eventually(t, bus.Config{Service: contract.SupervisorAccount, URL: p.URL, Credentials: p.Credentials}).Close()
	return stop
}

// eventually connects to a server that is starting.
func eventually(t *testing.T, cfg bus.Config) (c *bus.Conn) {
	t.Helper()
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		var err error
		c, err = bus.Connect(cfg, bus.Deps{})
		require.NoError(t, err)
	}, 20*time.Second, 10*time.Millisecond)
	t.Cleanup(c.Close)
	return c
}

func connectTo(t *testing.T, p *natstest.Server, service string) *bus.Conn {
	t.Helper()
	c, err := bus.Connect(bus.Config{Service: service, URL: p.URL, Credentials: p.Credentials}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func violation(t *testing.T, violations <-chan error, action string) {
	t.Helper()
	select {
	case err := <-violations:
		require.ErrorIs(t, err, nats.ErrPermissionViolation, action)
	case <-time.After(5 * time.Second):
		require.Fail(t, "expected a permissions violation", action)
	}
}

// A client without a key cannot connect, and one with the key of a service has only the
// permissions of that service.
func TestAccounts_Permissions(t *testing.T) {
	t.Parallel()
	p := program(t)
	_, err := nats.Connect(p.URL)
	require.ErrorIs(t, err, nats.ErrAuthorization)

	signed := make(chan struct{}, 16)
	_, err = bus.Serve(t.Context(), connectTo(t, p, contract.ActivationService), contract.Sign("one"), queue,
		func(context.Context, contract.SignRequest) (contract.SignReply, error) {
			signed <- struct{}{}
			return contract.SignReply{}, nil
		})
	require.NoError(t, err)
	for _, a := range contract.Accounts() {
		violations := make(chan error, 16)
		key, err := nats.NkeyOptionFromSeed(filepath.Join(p.Credentials, a.Service+".nk"))
		require.NoError(t, err)
		raw, err := nats.Connect(p.URL, key,
			nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { violations <- err }))
		require.NoError(t, err)
		t.Cleanup(raw.Close)
		for _, listen := range []string{">", "activation.sign.one", "activation.vrf.>", "_INBOX.>"} {
			_, err := raw.SubscribeSync(listen)
			require.NoError(t, err)
			if a.Service == contract.ActivationService && strings.HasPrefix(listen, "activation.") {
				continue
			}
			violation(t, violations, a.Service+" subscribes to "+listen)
		}
		for _, subject := range []string{
			"activation.sign.one", "activation.vrf.one", "$JS.API.STREAM.DELETE.OTHER", "gossip.in", "sync.in.x.y",
		} {
			require.NoError(t, raw.Publish(subject, nil))
			if a.Service == contract.ConsensusService && subject != "gossip.in" && strings.HasPrefix(subject,
				"activation.") {
				continue
			}
			violation(t, violations, a.Service+" publishes to "+subject)
		}
		inbox := contract.InboxOf(a.Service) + ".self"
		// A reply subject does not permit the receiver to publish there.
		self, err := raw.SubscribeSync(inbox)
		require.NoError(t, err)
		require.NoError(t, raw.PublishRequest(inbox, "sync.in.x.y", nil))
		m, err := self.NextMsg(5 * time.Second)
		require.NoError(t, err)
		require.NoError(t, m.Respond(nil))
		violation(t, violations, a.Service+" replies to a subject without permission")
	}
	_, err = bus.Request(t.Context(), connectTo(t, p, contract.ConsensusService), contract.Sign("one"),
		contract.SignRequest{})
	require.NoError(t, err)
	require.Len(t, signed, 1, "only consensus may request signatures")
}

func TestAccounts_WorkersHaveNone(t *testing.T) {
	t.Parallel()
	keys, err := bus.ReadKeys(t.TempDir())
	require.NoError(t, err)
	require.Contains(t, keys, contract.ActivationService)
	require.NotContains(t, keys, contract.PostWorkerService)
}

// The client returns an error immediately; the server would not reply.
func TestAccounts_NotInContract(t *testing.T) {
	t.Parallel()
	s := server(t)
	state := connect(t, s, contract.StateService)
	_, err := bus.Request(t.Context(), state, contract.Sign("one"), contract.SignRequest{})
	require.ErrorIs(t, err, contract.ErrNotInContract)
	require.ErrorIs(t, bus.Notify(state, contract.LayerTick(), contract.Tick{}), contract.ErrNotInContract)
	_, err = bus.Publish(t.Context(), state, contract.TopicATX, [][]byte{{1}}, 0)
	require.ErrorIs(t, err, contract.ErrNotInContract)
	_, err = bus.Subscribe(t.Context(), state, contract.LayerTick(), queue,
		func(context.Context, contract.Tick) {})
	require.ErrorIs(t, err, contract.ErrNotInContract)
	_, err = bus.Connect(bus.Config{Service: "unknown", Server: s}, bus.Deps{})
	require.ErrorContains(t, err, "unknown service")
}

func TestReadKeys_ReusesKeys(t *testing.T) {
	dir := t.TempDir()
	first, err := bus.ReadKeys(dir)
	require.NoError(t, err)
	require.NoError(t, first.Write(dir))
	again, err := bus.ReadKeys(dir)
	require.NoError(t, err)
	a, err := first.Authorization()
	require.NoError(t, err)
	b, err := again.Authorization()
	require.NoError(t, err)
	require.Equal(t, a, b)
	require.NotRegexp(t, `\bSU`, a, "the configuration has no secret keys")
	st, err := os.Stat(dir + "/consensus.nk")
	require.NoError(t, err)
	require.EqualValues(t, 0o600, st.Mode().Perm())
	require.NoError(t, os.WriteFile(dir+"/state.nk", nil, 0o600))
	_, err = bus.ReadKeys(dir)
	require.ErrorContains(t, err, "state.nk")
}
