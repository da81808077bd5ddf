package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func await(t *testing.T, what string, condition func() bool) {
	t.Helper()
	require.Eventually(t, condition, time.Minute, 10*time.Millisecond, what)
}

// newKeys returns new keys, and a directory with their files.
func newKeys(t *testing.T) (bus.Keys, string) {
	keys, err := bus.NewKeys()
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, keys.Write(dir))
	return keys, dir
}

func keysOf(t *testing.T, p *natstest.Server) bus.Keys {
	keys, err := bus.ReadKeys(p.Credentials)
	require.NoError(t, err)
	return keys
}

func accounts(t *testing.T, keys bus.Keys, others ...bus.Keys) string {
	block, err := keys.Authorization(others...)
	require.NoError(t, err)
	return block
}

func moveKey(t *testing.T, service, from, to string) {
	require.NoError(t, os.Rename(filepath.Join(from, service+".nk"), filepath.Join(to, service+".nk")))
}

// signing connects activation and consensus, and returns a function that requests a signature.
func signing(t *testing.T, p *natstest.Server) (activation, consensus *bus.Conn, sign func() error) {
	cfg := bus.Config{URL: p.URL, Credentials: p.Credentials, Timeout: 2 * time.Second, Startup: time.Minute}
	cfg.Service = contract.ActivationService
	activation = eventually(t, cfg)
	cfg.Service = contract.ConsensusService
	consensus = eventually(t, cfg)
	_, err := bus.Serve(t.Context(), activation, contract.Sign("one"), queue,
		func(context.Context, contract.SignRequest) (contract.SignReply, error) {
			return contract.SignReply{}, nil
		})
	require.NoError(t, err)
	sign = func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		_, err := bus.Request(ctx, consensus, contract.Sign("one"), contract.SignRequest{})
		return err
	}
	require.NoError(t, sign())
	return activation, consensus, sign
}

// The steps are those of docs/operations/rotation.md.
func TestKeys_RotateWhileTheNodeSigns(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := program(t)
	activation, consensus, sign := signing(t, p)
	next, dir := newKeys(t)
	p.Configure(t, "%s", accounts(t, keysOf(t, p), next))
	state := eventually(t, bus.Config{Service: contract.StateService, URL: p.URL, Credentials: dir})
	require.Zero(t, activation.Client().Stats().Reconnects, "the old keys are still valid")

	moveKey(t, contract.ActivationService, dir, p.Credentials)
	moveKey(t, contract.ConsensusService, dir, p.Credentials)
	p.Configure(t, "%s", accounts(t, next))
	await(t, "the server drops the old keys", func() bool {
		return activation.Client().Stats().Reconnects > 0 && consensus.Client().Stats().Reconnects > 0
	})
	require.NoError(t, activation.Client().Flush())
	require.NoError(t, sign())
	gossip := eventually(t, bus.Config{Service: contract.GossipService, URL: p.URL, Credentials: dir})
	natstest.Published(t, gossip, contract.TopicTransaction)
	_, err := bus.Publish(t.Context(), state, contract.TopicTransaction, [][]byte{{1}}, 0)
	require.NoError(t, err)

	old := bus.Config{Service: contract.StateService, URL: p.URL, Credentials: p.Credentials}
	_, err = bus.Connect(old, bus.Deps{})
	require.ErrorContains(t, err, "Authorization Violation", "an old key")
	require.True(t, bus.Unreachable(err), "a service that starts must try again")
}

func TestConn_OutlastsWrongKeysOfTheServer(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := program(t)
	activation, _, sign := signing(t, p)
	wrong, _ := newKeys(t)
	p.Configure(t, "%s", accounts(t, wrong))
	await(t, "several logins are refused", func() bool { return activation.Client().Stats().Reconnects > 3 })
	require.Error(t, activation.Ready())
	require.NoError(t, activation.Err())
	p.Configure(t, "%s", accounts(t, keysOf(t, p)))
	await(t, "the services return", func() bool { return sign() == nil })
}

func TestConn_OutlastsWrongPermissionsOfTheServer(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := program(t)
	activation, _, sign := signing(t, p)
	right := accounts(t, keysOf(t, p))
	p.Configure(t, "%s", strings.ReplaceAll(right, contract.Sign("*").Subject(), "other"))
	await(t, "the subscription is denied", func() bool { return activation.Client().LastError() != nil })
	p.Configure(t, "%s", right)
	await(t, "the subscription returns", func() bool { return sign() == nil })
}

func TestConn_ReportsThatTheClientHasGivenUp(t *testing.T) {
	t.Parallel()
	c := connectTo(t, program(t), contract.StateService)
	require.NoError(t, c.Client().Publish(strings.Repeat("long", 2000), nil))
	<-c.Closed()
	require.ErrorIs(t, c.Err(), bus.Unavailable)
	require.ErrorContains(t, c.Err(), "control line")
}

func TestCertificates_AreRenewedOnBothSides(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	ca, renewed := certtest.New(t), certtest.New(t)
	cert, key := ca.Issue(t)
	p.Configure(t, "tls { cert_file: %q, key_file: %q, ca_file: %q, verify: true }", cert, key, ca.File)
	p.Run(t)
	cfg := bus.Config{
		Service: contract.StateService, URL: p.URL, Credentials: p.Credentials,
		RootCAs: ca.File, CertFile: cert, KeyFile: key,
	}
	c := eventually(t, cfg)

	newCert, newKey := renewed.Issue(t)
	for from, to := range map[string]string{newCert: cert, newKey: key, renewed.File: ca.File} {
		require.NoError(t, os.Rename(from, to))
	}
	eventually(t, cfg)
	require.Zero(t, c.Client().Stats().Reconnects)
	require.NoError(t, c.Client().ForceReconnect())
	await(t, "the client uses the new files", func() bool { return c.Ready() == nil })
}

func TestProgram_KeepsItsAccountsWhileTheirFileIsEmpty(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := program(t)
	p.Configure(t, "authorization {}")
	await(t, "the server has read the file", func() bool {
		log, _ := os.ReadFile(filepath.Join(filepath.Dir(p.File), "nats.log"))
		return strings.Contains(string(log), "TLS requires a restart")
	})
	_, err := bus.Connect(bus.Config{Service: contract.StateService, URL: p.URL}, bus.Deps{})
	require.ErrorContains(t, err, "Authorization Violation")
}

// The chart's server has no accounts in its file.
func TestProgram_FollowsADirectoryOfKeys(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	p.Configure(t, "authorization {}")
	running, ctx := actor.NewGroup(t.Context())
	t.Cleanup(running.Stop)
	_, other := newKeys(t)
	server := &bus.Program{File: p.File, Keys: []string{p.Credentials, other}}
	running.Spawn(func() { assert.NoError(t, server.Run(ctx)) })
	cfg := bus.Config{Service: contract.ActivationService, URL: p.URL, Credentials: p.Credentials}
	old := eventually(t, cfg)
	_, dir := newKeys(t)
	_, err := bus.Connect(bus.Config{Service: cfg.Service, URL: p.URL, Credentials: dir}, bus.Deps{})
	require.ErrorContains(t, err, "Authorization Violation")

	moveKey(t, cfg.Service, dir, other)
	eventually(t, bus.Config{Service: cfg.Service, URL: p.URL, Credentials: other})
	require.Zero(t, old.Client().Stats().Reconnects)

	moveKey(t, cfg.Service, other, p.Credentials)
	await(t, "the old key is dropped", func() bool { return old.Client().Stats().Reconnects > 0 })
}
