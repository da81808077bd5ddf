package activation

import (
	"context"
	"math"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestNew_ReportsAllProblems(t *testing.T) {
	_, err := New(Config{}, Deps{})
	for _, what := range []string{"network", "seed", "deps"} {
		require.ErrorContains(t, err, what)
	}
}

func TestRun_RejectsOldSchema(t *testing.T) {
	w := start(t, network.Fastnet(), nil)
	w.stop()
	other := storetest.Open(t, storetest.URL(t, store.Schema{Name: "activation", Parts: Schema().Parts[:2]}),
		"activation")
	deps := w.deps
	deps.DB, deps.Registry = other, nil
	s, err := New(w.cfg, deps)
	require.NoError(t, err)
	require.ErrorIs(t, s.Run(t.Context()), store.ErrSchemaTooOld)
	require.Error(t, s.Ready())
}

// first is the first ATX of a recording, with its PoET proofs.
func first(t testing.TB, name string) (recordedATX, []recordedPoet) {
	return vectors.Rows[recordedATX](t, name, "atxs")[0], vectors.Rows[recordedPoet](t, name, "poet_proofs")
}

func (w *world) offer(t testing.TB, topic contract.GossipTopic, peer string, body []byte) validation.Result {
	j, err := bus.Request(t.Context(), w.gossip, contract.GossipIn(topic), contract.PeerMessage{Peer: peer, Body: body})
	require.NoError(t, err)
	return j
}

func TestATX_Gossiped(t *testing.T) {
	name := vectors.Recordings(t)[0]
	a, poets := first(t, name)
	w := start(t, paramsOf(t, name), nil)
	w.clock.Set(time.Unix(0, a.Received))
	heard := make(chan struct{}, 8)
	_, err := bus.Subscribe(t.Context(), w.consensus, contract.NewRows(contract.ActivationService, contract.FeedATXs),

		bus.Queue{Length: 8}, func(context.Context, contract.None) { heard <- struct{}{} })
	require.NoError(t, err)

	t.Run("it is ignored until its PoET proof is fetched", func(t *testing.T) {
		j := w.offer(t, contract.TopicATX, "peer", a.Blob)
		require.Equal(t, validation.Ignore, j.Action)
		require.Equal(t, "missing", j.Rule)
		require.Len(t, j.Missing, 1)
		require.Equal(t, wire.HintPoet, j.Missing[0].Hint)
		for _, p := range poets {
			if wire.Hash32(p.Ref.Array32()) == j.Missing[0].Hash {
				require.Equal(t, validation.Accept, w.sync(t, wire.HintPoet, p.Ref.Array32(), p.Blob).Action)
				bad := w.sync(t, wire.HintPoet, wire.Hash32{1}, p.Blob)
				require.Equal(t, validation.Ignore, bad.Action)
				require.Equal(t, "wrong_hash", bad.Rule)
			}
		}
	})
	t.Run("it is accepted and announced", func(t *testing.T) {
		require.Equal(t, validation.Accept, w.offer(t, contract.TopicATX, "peer", a.Blob).Action)
		<-heard
	})
	t.Run("a repeat is ignored in gossip and accepted in sync", func(t *testing.T) {
		require.Equal(t, validation.Ignore, w.offer(t, contract.TopicATX, "peer", a.Blob).Action)
		require.Equal(t, validation.Accept, w.sync(t, wire.HintATX, a.ID.Array32(), a.Blob).Action)
	})
	t.Run("a wrong hash and a truncated body are refused", func(t *testing.T) {
		require.Equal(t, "wrong_hash", w.sync(t, wire.HintATX, wire.Hash32{7}, a.Blob).Rule)
		require.Equal(t, validation.Reject, w.offer(t, contract.TopicATX, "peer", a.Blob[:100]).Action)
	})

	t.Run("it is stored once", func(t *testing.T) {
		feed, err := read.ATXsAfter(t.Context(), w.db, 0, 9)
		require.NoError(t, err)
		require.Len(t, feed, 1)
		require.Equal(t, a.Received, feed[0].Received) // the clock's
	})

	t.Run("its proofs are verified once", func(t *testing.T) {
		require.EqualValues(t, 2, w.metric(t, "smeshery_activation_verify_total", "kind", "post"))
		require.EqualValues(t, 1, w.metric(t, "smeshery_activation_verify_total", "kind", "vrf_nonce"))
		require.EqualValues(t, 2, w.metric(t, "smeshery_activation_verify_total", "kind", "poet"))
		require.Positive(t, w.metric(t, "smeshery_activation_verify_seconds_total", "kind", "post"))
	})
}

func TestSkipPosts_LeavesValidityUnknown(t *testing.T) {
	needs.Time(t)
	name := vectors.Recordings(t)[0]
	a, poets := first(t, name)
	params := paramsOf(t, name)
	params.Post.K2++ // no recorded proof is valid
	params.Post.K3 = params.Post.K2
	for _, skip := range []bool{false, true} {
		w := start(t, params, func(s *setup) { s.config.SkipPosts = skip })
		w.clock.Set(time.Unix(0, a.Received))
		for _, p := range poets {
			w.sync(t, wire.HintPoet, p.Ref.Array32(), p.Blob)
		}
		require.Equal(t, skip, w.offer(t, contract.TopicATX, "peer", a.Blob).Action == validation.Accept)
		if skip {
			require.Zero(t, rowsOf(t, w, []recordedATX{a})[a.ID.Array32()].Validity,
				"so that it is verified before an identity builds on it")
		}
	}
}

// metric returns the value of a counter.
func (w *world) metric(t testing.TB, name, label, value string) float64 {
	families, err := w.registry.Gather()
	require.NoError(t, err)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if f.GetName() == name && l.GetName() == label && l.GetValue() == value {
					return m.GetCounter().GetValue()
				}
			}
		}
	}
	return math.NaN()
}

func TestGossip_IgnoredUntilSynced(t *testing.T) {
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Live = true })
	for _, topic := range []contract.GossipTopic{contract.TopicATX, contract.TopicMalfeasance} {
		require.Equal(t, validation.Result{Action: validation.Ignore, Rule: "not_synced"},
			w.offer(t, topic, "peer", []byte("x")))
	}
	require.Equal(t, validation.Reject, w.sync(t, wire.HintATX, wire.Hash32{}, nil).Action)
}

// Without its database the service returns errors instead of results.
func TestGossip_InternalErrorIsNoResult(t *testing.T) {
	name := vectors.Recordings(t)[0]
	a, _ := first(t, name)
	w := start(t, paramsOf(t, name), nil)
	w.clock.Set(time.Unix(0, a.Received))
	admin := storetest.Open(t, w.url, "")
	_, err := admin.Exec(t.Context(), "ALTER SCHEMA activation RENAME TO unavailable")
	require.NoError(t, err)
	for _, call := range []func() (validation.Result, error){
		func() (validation.Result, error) {
			return bus.Request(t.Context(), w.gossip, contract.GossipIn(contract.TopicATX),
				contract.PeerMessage{Body: a.Blob})
		},
		func() (validation.Result, error) {
			return bus.Request(t.Context(), w.gossip, contract.SyncIn(wire.HintPoet),
				contract.FetchedObject{Body: a.Blob})
		},
		func() (validation.Result, error) {
			return bus.Request(t.Context(), w.gossip, contract.GossipIn(contract.TopicMalfeasance),
				contract.PeerMessage{Body: a.Blob})
		},
	} {
		j, err := call()
		require.ErrorIs(t, err, bus.Internal)
		require.Equal(t, validation.Result{}, j)
	}
	_, err = admin.Exec(t.Context(), "ALTER SCHEMA unavailable RENAME TO activation")
	require.NoError(t, err)
	require.Equal(t, validation.Ignore, w.offer(t, contract.TopicATX, "peer", a.Blob).Action)
}

func identities(t testing.TB, n int) (dir string, keys []signing.Key) {
	dir = filepath.Join(t.TempDir(), keyfile.Dir)
	for i := range n {
		key := signing.NewKey([32]byte{byte(i), 77})
		keys = append(keys, key)
		file := keyfile.Identity{Name: string(rune('a'+i)) + ".key", Key: key}
		require.NoError(t, RecordGenerated(t.Context(), dir, file))
		require.NoError(t, keyfile.Store(dir, file))
	}
	return dir, keys
}

func TestSign_ForHeldIdentities(t *testing.T) {
	dir, keys := identities(t, 3)
	params := network.Fastnet()
	w := start(t, params, func(s *setup) { s.config.Identities = dir })
	require.Eventually(t, func() bool {
		return len(w.keyring.Terms()) == len(keys)
	}, 20*time.Second, time.Millisecond)

	held, err := read.HeldIdentities(t.Context(), w.db)
	require.NoError(t, err)
	require.Len(t, held, len(keys))
	for _, h := range held {
		require.Equal(t, contract.ActivationService, h.Replica)
	}

	w.reachLayer(40)
	id, prefix := keys[0].NodeID(), params.Genesis.ID()
	layer := codec.MustEncode(&wire.BallotMetadata{Layer: 5, MsgHash: wire.Hash32{1}})
	rival := codec.MustEncode(&wire.BallotMetadata{Layer: 5, MsgHash: wire.Hash32{2}})
	hare := codec.MustEncode(&wire.HareMetadata{Layer: 5, Round: 3})
	certify := codec.MustEncode(&wire.CertifyContent{LayerID: 5, BlockID: wire.BlockID{1}})
	vote := codec.MustEncode(&wire.FirstVotingMessageBody{EpochID: 4})
	activation := codec.MustEncode(&wire.ATXMetadata{PublishEpoch: 4})
	batch := []struct {
		name   string
		id     wire.NodeID
		domain signing.Domain
		body   []byte
		want   contract.SignOutcome
	}{
		{"ballot", id, signing.Ballot, layer, contract.Signed},
		{"second ballot of the layer", id, signing.Ballot, rival, contract.SignRefused},
		{"hare message", id, signing.Hare, hare, contract.Signed},
		{"certificate of a block", id, signing.Hare, certify, contract.Signed},
		{"beacon vote", id, signing.BeaconFirst, vote, contract.Signed},
		{"ATX for another service", id, signing.ATX, activation, contract.SignRefused},
		{"PoET challenge for another service", id, signing.Poet, make([]byte, 32), contract.SignRefused},
		{"trailing byte", id, signing.Ballot, append(layer, 0), contract.SignRefused},
		{"unknown domain", id, 77, layer, contract.SignRefused},
		{"unknown identity", wire.NodeID{1}, signing.Ballot, layer, contract.SignNotHeld},
	}
	var items []contract.SignItem
	for _, c := range batch {
		items = append(items, contract.SignItem{NodeID: c.id, Domain: uint8(c.domain), Body: c.body})
	}
	reply, err := bus.Request(t.Context(), w.consensus, contract.Sign(contract.ActivationService),
		contract.SignRequest{Items: items})
	require.NoError(t, err)
	require.Len(t, reply.Results, len(batch))
	verifier := signing.NewVerifier(prefix[:])
	for i, c := range batch {
		t.Run(c.name, func(t *testing.T) {
			result := reply.Results[i]
			require.Equal(t, c.want, result.Outcome)
			require.Equal(t, c.want == contract.Signed, verifier.Verify(c.domain, c.id, c.body, result.Signature))
		})
	}

	t.Run("VRF proofs", func(t *testing.T) {
		proofs, err := bus.Request(t.Context(), w.consensus, contract.ProveVRF(contract.ActivationService),
			contract.VRFRequest{Items: []contract.VRFItem{
				{NodeID: id, Message: []byte("m")}, {NodeID: wire.NodeID{1}, Message: []byte("m")},
				{NodeID: id, Message: []byte("m"), Draw: true},
			}})

		require.NoError(t, err)
		require.True(t, vrf.Verify(id, []byte("m"), proofs.Results[0].Proof))
		require.Equal(t, contract.SignNotHeld, proofs.Results[1].Outcome)
		require.Equal(t, append(proofs.Results[0].Proof[:32:32], make([]byte, 48)...), proofs.Results[2].Proof[:])
	})

	w.stop()
	t.Run("a stopped service has resigned its leases", func(t *testing.T) {
		_, err := bus.Request(t.Context(), w.consensus, contract.Sign(contract.ActivationService),
			contract.SignRequest{Items: items})
		require.ErrorIs(t, err, bus.Unavailable)
		var resigned int
		require.NoError(t,
			w.db.QueryRow(t.Context(), "SELECT count(*) FROM audit WHERE event = 'lease_resigned'").Scan(&resigned))
		require.Equal(t, len(keys), resigned)
	})
}

// Keys are in no error and no formatted value of the service.
func TestKeys_AreNotInErrors(t *testing.T) {
	dir, keys := identities(t, 1)
	seed := keys[0].Seed()
	bad := keyfile.Identity{Name: keyfile.LocalName, Key: keys[0]}
	require.NoError(t, keyfile.Store(dir, bad))
	w := start(t, network.Fastnet(), nil)
	cfg, deps := w.cfg, w.deps
	cfg.Identities, deps.Registry = dir, nil
	s, err := New(cfg, deps)
	require.NoError(t, err)
	err = s.Run(t.Context())
	require.ErrorIs(t, err, keyfile.ErrDuplicate)
	require.NotContains(t, err.Error(), vectors.Hex(seed[:8]).String())
}

func TestMalfeasance_GossipedAndFetched(t *testing.T) {
	name := vectors.Recordings(t)[0]
	atxs := vectors.Rows[recordedATX](t, name, "atxs")
	params := paramsOf(t, name)
	w := start(t, params, nil)
	key := signing.NewKey([32]byte{1, 2, 3})
	prefix := params.Genesis.ID()
	proof := doubleBallot(t, prefix[:], key)
	body := codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: *proof})
	require.Equal(t, "unknown_identity", w.offer(t, contract.TopicMalfeasance, "peer", body).Rule)
	w.addATX(t, wire.ATXID(atxs[0].ID), key.NodeID())
	w.clock.Set(time.Unix(0, 777))
	require.Equal(t, validation.Accept, w.offer(t, contract.TopicMalfeasance, "peer", body).Action)
	w.clock.Set(time.Unix(0, 888))
	require.Equal(t, validation.Accept, w.offer(t, contract.TopicMalfeasance, "peer", body).Action)
	encoded := codec.MustEncode(proof)
	require.Equal(t, validation.Accept, w.sync(t, wire.HintMalfeasance, wire.Hash32(key.NodeID()), encoded).Action)
	require.Equal(t, "wrong_identity", w.sync(t, wire.HintMalfeasance, wire.Hash32{}, encoded).Rule)
	feed, err := read.MaliciousAfter(t.Context(), w.db, 0, 9)
	require.NoError(t, err)
	require.Equal(t, []read.Malicious{{Seq: 1, Node: key.NodeID(), Received: 777}}, feed)
}

// addATX stores an ATX of epoch 1 without validating it.
func (w *world) addATX(t testing.TB, id wire.ATXID, node wire.NodeID) {
	t.Helper()
	_, err := w.db.Exec(t.Context(),
		`INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, sequence,
			vrf_nonce, effective_units, received, validity, version)
		VALUES (1, $1, 1, $2, $3, 0, 0, 0, 0, 0, 1, 0, 0, 0)`,
		id[:], node[:], make([]byte, 24))
	require.NoError(t, err)
}

// doubleBallot proves that an identity signed two ballots in a layer.
func doubleBallot(t testing.TB, prefix []byte, key signing.Key) *wire.MalfeasanceProof {
	t.Helper()
	ballots := new(wire.BallotProof)
	for i := range ballots.Messages {
		m := &ballots.Messages[i]
		m.SmesherID, m.InnerMsg = key.NodeID(), wire.BallotMetadata{Layer: 4, MsgHash: wire.Hash32{byte(i)}}
		var err error
		m.Signature, err = key.Sign(prefix, signing.SignBallot{Meta: m.InnerMsg})
		require.NoError(t, err)
	}
	return &wire.MalfeasanceProof{Layer: 4, Type: wire.MultipleBallots, Data: ballots}
}
