package activation

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// noInitKeys lets identities smesh, but matches none of their keys: all wait for post-services.
var noInitKeys = keyfile.Patterns{"none.key"}

// heldBy counts identities by the process that holds them.
func (w *world) heldBy(t testing.TB) map[string]int {
	held, err := read.HeldIdentities(t.Context(), w.db)
	require.NoError(t, err)
	out := make(map[string]int)
	for _, h := range held {
		out[h.Replica]++
	}
	return out
}

// startReplica starts another process with the same identities.
func (w *world) startReplica(t testing.TB, holder string) (stop func()) {
	cfg, deps := w.cfg, w.deps
	cfg.Replica = holder
	deps.Registry, deps.Bus = prometheus.NewRegistry(), connect(t, w.server, contract.ActivationService)
	s, err := New(cfg, deps)
	require.NoError(t, err)
	other := &world{Service: s}
	other.run(t)
	return other.stop
}

func TestReplicas_ShareIdentities(t *testing.T) {
	dir, _ := identities(t, 20)
	d := newDatabase(t)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.use(d)
		s.config.Identities, s.config.InitKeys = dir, noInitKeys
	})
	own := w.cfg.Replica
	require.Equal(t, map[string]int{own: 20}, w.heldBy(t), "at once, as the only process")
	stop := w.startReplica(t, "other")
	d.clock.ElapseUntil(t, renewal, func() bool {
		h := w.heldBy(t)
		return h[own] > 0 && h["other"] > 0 && h[own]+h["other"] == 20
	})
	// A process that ends without resigning is followed when its membership expires.
	stop()
	d.clock.ElapseUntil(t, renewal, func() bool { return w.heldBy(t)[own] == 20 })
	_, err := w.db.Exec(t.Context(),
		`WITH heartbeat AS (INSERT INTO lease_holders VALUES ('gone', clock.now() + $1::interval))
		INSERT INTO members SELECT 'gone', identities, 'gone' FROM members LIMIT 1`,
		lease.DefaultTTL)
	require.NoError(t, err)
	d.clock.Elapse(lease.DefaultTTL - renewal)
	require.Less(t, w.heldBy(t)[own], 20)
	d.clock.Elapse(renewal)
	require.Equal(t, 20, w.heldBy(t)[own])
}

func TestIdentities_ABatchWithATakenNameCreatesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), keyfile.Dir)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities, s.config.InitKeys = dir, noInitKeys })
	create := func(names ...string) (contract.AddIdentitiesReply, error) {
		return bus.Request(t.Context(), w.supervisor, contract.AddIdentities(w.cfg.Replica),
			contract.AddIdentitiesRequest{Names: names, Create: true})
	}
	created, err := create("b.key", "a.key")
	require.NoError(t, err)
	_, err = create("c.key", "a.key")
	require.ErrorContains(t, err, "a.key already exists")
	_, err = create("c.key", "c.key")
	require.ErrorContains(t, err, "c.key already exists")

	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	require.Len(t, files, 2)
	require.Equal(t, []wire.NodeID{files[1].Key.NodeID(), files[0].Key.NodeID()}, created.Nodes)
}

func TestIdentities_ABatchThatFailsNamesThoseThatItHasAdded(t *testing.T) {
	dir := filepath.Join(t.TempDir(), keyfile.Dir)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities, s.config.InitKeys = dir, noInitKeys })
	require.NoError(t, os.MkdirAll(filepath.Join(dir, "b.key"), 0o700)) // it is no key file, but has the name
	reply, err := bus.Request(t.Context(), w.supervisor, contract.AddIdentities(w.cfg.Replica),
		contract.AddIdentitiesRequest{Names: []string{"a.key", "b.key", "c.key"}, Create: true})
	require.NoError(t, err)
	require.Contains(t, reply.Failure, "b.key")

	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	require.Len(t, files, 1)
	require.Equal(t, []wire.NodeID{files[0].Key.NodeID()}, reply.Nodes)
}

func TestIdentities_AddExportImport(t *testing.T) {
	dir := filepath.Join(t.TempDir(), keyfile.Dir)
	params := network.Fastnet()
	w := start(t, params, func(s *setup) { s.config.Identities, s.config.InitKeys = dir, noInitKeys })
	holder := w.cfg.Replica
	add := func(name string, create bool) (contract.AddIdentitiesReply, error) {
		return bus.Request(t.Context(), w.supervisor, contract.AddIdentities(holder),
			contract.AddIdentitiesRequest{Names: []string{name}, Create: create})
	}
	t.Run("a malformed name is refused", func(t *testing.T) {
		for _, bad := range []string{"", ".key", "a", "../a.key", "x/y.key"} {
			_, err := add(bad, true)
			require.ErrorIs(t, err, bus.BadRequest, bad)
		}
	})
	t.Run("a missing file is refused", func(t *testing.T) {
		_, err := add("a.key", false)
		require.ErrorIs(t, err, bus.BadRequest)
	})
	made, err := add("a.key", true)
	require.NoError(t, err)
	t.Run("a key is created only once", func(t *testing.T) {
		_, err := add("a.key", true)
		require.ErrorIs(t, err, bus.BadRequest)
		same, err := add("a.key", false)
		require.NoError(t, err)
		require.Equal(t, made, same)
	})
	t.Run("a file that others can read is refused", func(t *testing.T) {
		require.NoError(t, os.Chmod(filepath.Join(dir, "a.key"), 0o644))
		_, err := add("a.key", false)
		require.ErrorContains(t, err, "chmod 600")
		require.NoError(t, os.Chmod(filepath.Join(dir, "a.key"), 0o600))
	})

	ballot := func(t *testing.T, layer wire.LayerID, what byte) contract.SignResult {
		w.reachLayer(layer)
		body := codec.MustEncode(&wire.BallotMetadata{Layer: layer, MsgHash: wire.Hash32{what}})
		r, err := bus.Request(t.Context(), w.consensus, contract.Sign(holder),
			contract.SignRequest{Items: []contract.SignItem{
				{NodeID: made.Nodes[0], Domain: uint8(signing.Ballot), Body: body},
			}})

		require.NoError(t, err)
		return r.Results[0]
	}
	require.Equal(t, contract.Signed, ballot(t, 5, 1).Outcome)

	gateway := connect(t, w.server, contract.APIService)
	doc, err := bus.Request(t.Context(), gateway, contract.ExportIdentity(holder),
		contract.ExportIdentityRequest{Node: made.Nodes[0]})
	require.NoError(t, err)
	t.Run("an exported identity is retired", func(t *testing.T) {
		require.NotEqual(t, contract.Signed, ballot(t, 5, 1).Outcome, "it was exported")
		require.NotEqual(t, contract.Signed, ballot(t, 6, 1).Outcome)
		require.Empty(t, w.heldBy(t))
		steps, err := read.Steps(t.Context(), w.db)
		require.NoError(t, err)
		require.Equal(t, read.StepRetired, steps[0].Step)
	})

	transfer := NewTransfer(&w.cfg, w.db, w.clock.Now)
	t.Run("a malformed document is refused", func(t *testing.T) {
		for _, bad := range []string{"", "{}", `{"version":3,"network":"00"}`} {
			_, err := records.Parse([]byte(bad), transfer.Network)
			require.True(t, errors.Is(err, records.ErrDocument) || errors.Is(err, records.ErrNetwork), "%v", err)
		}
	})
	// On the other node it signed in another layer.
	grown, err := records.Parse(doc.Document, transfer.Network)
	require.NoError(t, err)
	require.Len(t, grown.Signed, 1)
	grown.Signed = append(grown.Signed, records.Slot{Kind: "ballot", Major: 6, Hash: wire.Hash32{1}})
	t.Run("a document of another network is refused", func(t *testing.T) {
		foreign := *grown
		foreign.Network = "00"
		require.ErrorIs(t, transfer.Import(t.Context(), &foreign), records.ErrNetwork, "whatever its source")
	})
	t.Run("an imported identity signs only new slots", func(t *testing.T) {
		require.NoError(t, transfer.Import(t.Context(), grown))
		w.listen(t, made.Nodes[0])
		holds(t, w, 1)
		require.Equal(t, contract.SignRefused, ballot(t, 5, 2).Outcome)
		require.Equal(t, contract.SignRefused, ballot(t, 6, 1).Outcome)
		require.Equal(t, contract.Signed, ballot(t, w.cfg.Network.Clock().LayerAt(w.clock.Now()), 1).Outcome)
	})
}

// holds waits until a process holds as many identities: on a busy machine leases may lapse.
func holds(t *testing.T, w *world, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return len(w.keyring.Terms()) == n }, time.Minute, 10*time.Millisecond)
}

func (w *world) reason(t *testing.T, id wire.NodeID) (r signing.Reason) {
	require.NoError(t,
		w.db.QueryRow(t.Context(), "SELECT reason FROM signing_records WHERE node_id = $1", id[:]).Scan(&r))
	return r
}

// listen lets two layers pass, after which an identity that listens is active.
func (w *world) listen(t *testing.T, id wire.NodeID) {
	require.NoError(t, w.holder.Start(t.Context()))
	require.Equal(t, signing.Listening, w.reason(t, id).State())
	w.clock.Set(w.clock.Now().Add(2 * w.cfg.Network.LayerDuration))
	require.NoError(t, w.holder.Start(t.Context()))
	require.Equal(t, signing.Guarded, w.reason(t, id))
}

func TestSmeshing_StopAndCoinbase(t *testing.T) {
	dir, _ := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.config.Identities, s.config.InitKeys = dir, noInitKeys
	})
	ask := func(r contract.SmeshingRequest) contract.SmeshingReply {
		reply, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica), r)
		require.NoError(t, err)
		return reply
	}
	require.Equal(t, contract.SmeshingReply{Smeshing: true}, ask(contract.SmeshingRequest{}))
	off, to := false, wire.Address{7}
	set := contract.SmeshingReply{Coinbase: to, Destinations: setByCommand}
	require.Equal(t, set, ask(contract.SmeshingRequest{Smeshing: &off, Coinbase: &to}))
	require.Equal(t, set, ask(contract.SmeshingRequest{}))
}

var setByCommand = contract.Destinations{CoinbaseSource: "reward set-coinbase"}

// Settings of operators outlive the process, and reach other processes. A configuration that was
// changed since is newer.
func TestSettings_OutliveRestarts(t *testing.T) {
	dir, _ := identities(t, 1)
	d := newDatabase(t)
	one, two, other := wire.Address{1}, wire.Address{2}, wire.Address{7}
	run := func(coinbase wire.Address) *world {
		return start(t, network.Fastnet(), func(s *setup) {
			s.use(d)
			s.config.Identities, s.config.Coinbase, s.config.InitKeys = dir, coinbase, noInitKeys
		})
	}
	ask := func(w *world, holder string, r contract.SmeshingRequest) contract.SmeshingReply {
		reply, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(holder), r)
		require.NoError(t, err)
		require.Nil(t, reply.Supervised, "no key is local.key")
		reply.Data = nil
		return reply
	}
	w := run(one)
	require.Equal(t, contract.SmeshingReply{Smeshing: true, Coinbase: one},
		ask(w, w.cfg.Replica, contract.SmeshingRequest{}))
	leave := w.startReplica(t, "other")
	off := false
	set := contract.SmeshingReply{Coinbase: other, Destinations: setByCommand}
	require.Equal(t, set, ask(w, w.cfg.Replica, contract.SmeshingRequest{
		Smeshing: &off, Coinbase: &other, Data: &contract.DataOptions{Units: 3},
	}))
	d.clock.ElapseUntil(t, renewal, func() bool { return ask(w, "other", contract.SmeshingRequest{}) == set })
	leave()

	for _, c := range []struct{ configured, holds wire.Address }{{one, other}, {one, other}, {two, two}, {one, one}} {
		w.stop()
		w = run(c.configured)
		expected := contract.SmeshingReply{Coinbase: c.holds}
		if c.holds != c.configured {
			expected.Destinations = setByCommand
		}
		require.Equal(t, expected, ask(w, w.cfg.Replica, contract.SmeshingRequest{}))
		steps, err := read.Steps(t.Context(), w.db)
		require.NoError(t, err)
		require.Equal(t, read.StepStopped, steps[0].Step)
	}
	on := true
	require.Equal(t, contract.SmeshingReply{Smeshing: true, Coinbase: one},
		ask(w, w.cfg.Replica, contract.SmeshingRequest{Smeshing: &on}))
}

// A configuration that does not start smeshing concerns the supervised identity; an operator's stop
// concerns all, also after a restart.
func TestSmeshingOff_HoldsBackLocalKeyOnly(t *testing.T) {
	dir, _ := identities(t, 1)
	key := signing.NewKey([32]byte{77})
	require.NoError(t, keyfile.Store(dir, keyfile.Identity{Name: keyfile.LocalName, Key: key}))
	d := newDatabase(t)
	run := func() *world {
		return start(t, network.Fastnet(), func(s *setup) {
			s.use(d)
			s.config.Identities, s.config.InitKeys = dir, noInitKeys
			s.config.Off = true
		})
	}
	stopped := func(w *world) (names []string) {
		steps, err := read.Steps(t.Context(), w.db)
		require.NoError(t, err)
		for _, s := range steps {
			if s.Step == read.StepStopped {
				names = append(names, s.Name)
			}
		}
		return names
	}
	w := run()
	off := false
	reply, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica), contract.SmeshingRequest{})
	require.NoError(t, err)
	require.False(t, reply.Smeshing)
	require.Equal(t, key.NodeID(), *reply.Supervised)
	require.Equal(t, []string{keyfile.LocalName}, stopped(w))
	_, err = bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica),
		contract.SmeshingRequest{Smeshing: &off})
	require.NoError(t, err)
	w.stop()
	require.Len(t, stopped(run()), 2)
}
