package bus_test

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

func TestConnect_PrivateCA(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	ca, foreign := certtest.New(t), certtest.New(t)
	cert, key := ca.Issue(t)
	p.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }", cert, key, ca.File)
	p.Run(t)

	cfg := bus.Config{Service: contract.SupervisorAccount, URL: p.URL, Credentials: p.Credentials, RootCAs: ca.File}
	cfg.CertFile, cfg.KeyFile = ca.Issue(t)
	require.NoError(t, bus.EnsureStreams(t.Context(), eventually(t, cfg)))

	for what, change := range map[string]func(*bus.Config){
		"unknown authority": func(c *bus.Config) { c.RootCAs = "" },
		"other CA":          func(c *bus.Config) { c.RootCAs = foreign.File },
		"no certificate":    func(c *bus.Config) { c.CertFile, c.KeyFile = "", "" },
		"other certificate": func(c *bus.Config) { c.CertFile, c.KeyFile = foreign.Issue(t) },
		"no key":            func(c *bus.Config) { c.Credentials = "" },
	} {
		other := cfg
		change(&other)
		_, err := bus.Connect(other, bus.Deps{})
		require.Error(t, err, what)
	}
}

// With a private CA, a service does not connect to servers without TLS.
func TestConnect_RequiresTLS(t *testing.T) {
	t.Parallel()
	p := program(t)
	_, err := bus.Connect(bus.Config{
		Service: contract.StateService, URL: p.URL, Credentials: p.Credentials, RootCAs: certtest.New(t).File,
	}, bus.Deps{})
	require.ErrorContains(t, err, "secure connection not available")
}

func TestReplicated_ServerLost(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	keys, err := bus.NewKeys()
	require.NoError(t, err)
	servers, routes := make([]*natstest.Server, 3), make([]string, 3)
	for i := range servers {
		dir := t.TempDir()
		require.NoError(t, keys.Write(filepath.Join(dir, "nats-keys")))
		servers[i], routes[i] = natstest.New(t, dir), porttest.Reserve(t)
	}
	for i, p := range servers {
		p.Configure(t, "server_name: server-%d\ncluster { name: test, listen: %q, routes: [nats://%s] }",
			i, routes[i], strings.Join(routes, ", nats://"))
	}
	servers[0].Run(t)
	cfg := bus.Config{
		Service: contract.SupervisorAccount, URL: servers[0].URL, Credentials: servers[0].Credentials, Replicas: 3,
	}
	c, ctx := eventually(t, cfg), t.Context()
	err = bus.EnsureStreams(ctx, c)
	require.True(t, bus.Unreachable(err), "services must wait for a majority: %v", err)
	servers[1].Run(t)
	stop := servers[2].Run(t)
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		require.NoError(t, bus.EnsureStreams(ctx, c))
	}, 60*time.Second, 100*time.Millisecond, "the cluster has no leader")

	raw, err := bus.Raw(cfg)
	require.NoError(t, err)
	defer raw.Close()
	js, err := jetstream.New(raw)
	require.NoError(t, err)
	for _, name := range []string{contract.GossipOutStream, contract.GossipRoundStream, contract.EventsStream} {
		stream, err := js.Stream(t.Context(), name)
		require.NoError(t, err)
		require.Equal(t, 3, stream.CachedInfo().Config.Replicas)
		require.Len(t, stream.CachedInfo().Cluster.Replicas, 2, "in addition to the leader")
	}

	cfg.Service = contract.APIService
	gateway, state := eventually(t, cfg), connectTo(t, servers[0], contract.StateService)
	await := func(check func(*assert.CollectT)) {
		require.EventuallyWithT(t, check, 90*time.Second, 100*time.Millisecond)
	}
	whole := func(t *assert.CollectT) { require.NoError(t, gateway.Replicated(ctx)) }
	await(whole)
	t.Run("copies of a message that is being replicated are acknowledged", func(t *testing.T) {
		copies := slices.Repeat([]bus.StreamMessage{event(t, 2)}, 100)
		require.NoError(t, errors.Join(state.Publish(ctx, copies)...))
		stream, err := js.Stream(ctx, contract.EventsStream)
		require.NoError(t, err)
		require.EqualValues(t, 1, stream.CachedInfo().State.Msgs)
	})
	stop()
	await(func(t *assert.CollectT) {
		require.EqualError(t, gateway.Replicated(ctx), `1 of 3 servers lost: ["server-2"]`)
	})
	messages := []bus.StreamMessage{event(t, 1)}
	await(func(t *assert.CollectT) { require.NoError(t, state.Publish(ctx, messages)[0]) })
	servers[2].Run(t)
	await(whole)
}

// A lost server never acknowledges. Nor does this subscriber, on a server without streams.
func TestPublish_AfterLostAcknowledgements(t *testing.T) {
	t.Parallel()
	ns, err := natsd.NewServer(&natsd.Options{
		Host: "127.0.0.1", Port: natsd.RANDOM_PORT, NoSigs: true,
	})
	require.NoError(t, err)
	ns.Start()
	t.Cleanup(ns.Shutdown)
	require.True(t, ns.ReadyForConnections(time.Minute))
	cfg := bus.Config{Service: contract.StateService, URL: ns.ClientURL(), Timeout: 50 * time.Millisecond}
	raw, err := bus.Raw(cfg)
	require.NoError(t, err)
	defer raw.Close()
	_, err = raw.SubscribeSync(contract.AllEvents().Subject())
	require.NoError(t, err)
	require.NoError(t, raw.Flush())

	c := eventually(t, cfg)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	require.ErrorIs(t, c.Publish(ctx, []bus.StreamMessage{event(t, 1)})[0], bus.DeadlineExceeded)
	require.Eventually(t, func() bool { return c.Unacknowledged() == 0 }, 20*time.Second, 10*time.Millisecond)
}
