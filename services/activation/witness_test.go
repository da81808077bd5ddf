package activation

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// This node's consensus reports two ballots of a local identity. Peers get the proof, and the
// identity signs nothing any more; the others do.
func TestReportedMalfeasance_OfALocalIdentity(t *testing.T) {
	dir, keys := identities(t, 2)
	params := network.Fastnet()
	d := newDatabase(t)
	w := start(t, params, func(s *setup) {
		s.use(d)
		s.config.Identities = dir
	})
	holds(t, w, 2)
	published := natstest.Published(t, w.gossip, contract.TopicMalfeasance)
	w.addATX(t, wire.ATXID{1}, keys[0].NodeID())
	id := params.Genesis.ID()
	proof := doubleBallot(t, id[:], keys[0])
	for range 2 {
		r, err := bus.Request(t.Context(), w.consensus, contract.ReportMalfeasance(), *proof)
		require.NoError(t, err)
		require.Equal(t, validation.Accept, r.Action)
	}
	require.Equal(t, codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: *proof}), <-published)
	d.clock.ElapseUntil(t, renewal, func() bool { return len(w.keyring.Terms()) == 1 })
	steps, err := read.Steps(t.Context(), w.db)
	require.NoError(t, err)
	require.Equal(t, keys[0].NodeID(), steps[0].Node)
	require.Equal(t, signing.Malicious.Message(), steps[0].Message)
	require.Empty(t, published, "once")
	require.EqualValues(t, 1, w.metric(t, "smeshery_activation_signing_state_changes_total", "reason", "malicious"))
}

// Another node signs an ATX with the key of an identity that has published here. The identity signs
// nothing any more, so that it is not proven malicious by its next ballot.
func TestWitness_ATXOfAnotherNodeHalts(t *testing.T) {
	needs.Time(t)
	for _, version := range []uint8{atx.Version1, atx.Version2} {
		t.Run(fmt.Sprintf("v%d", version), func(t *testing.T) {
			n := network.Fastnet()
			n.Genesis.Time = time.Unix(1_700_000_000, 0).UTC()
			n.ATXVersions = []network.ATXVersion{{Version: version}}
			dir, keys := identities(t, 1)
			clock := clocktest.At(n.Genesis.Time)
			poet := poetstest.Start(t, clock, &n, 300)
			f := &farm{t: t, params: n, setup: func(s *setup) {
				s.clock, s.deps.Pow = clock, easyPow{}
				s.config.Identities, s.config.Coinbase = dir, wire.Address{1}
				s.config.Schedules = schedule.Only(&n, poet.URL)
				s.config.PostServices = plainListener
				s.config.InitKeys = keyfile.Patterns{keyfile.LocalName}
			}}
			f.services = []*postService{
				newPostService(t, keys[0].NodeID(), n.Genesis.GoldenATX(), atx.PostParams(&n), 3),
			}
			f.restart()
			f.connect(false)
			f.reach(read.StepWaitPoet)
			f.reach(read.StepWaitWindow)
			var own []byte
			require.NoError(t, f.db.QueryRow(t.Context(), "SELECT blob FROM atx_blobs").Scan(&own))
			f.offer(t, contract.TopicATX, "peer", own)
			require.Equal(t, 1, len(f.keyring.Terms()))

			f.offer(t, contract.TopicATX, "peer", otherATX(t, own, &n, keys[0]))
			steps, err := read.Steps(t.Context(), f.db)
			require.NoError(t, err)
			require.Equal(t, signing.OtherSigner.Message(), steps[0].Message)
			require.EqualValues(t, 1,
				f.metric(t, "smeshery_activation_signing_state_changes_total", "reason", "other_signer"))
		})
	}
}

// otherATX returns an ATX of the same identity and epoch with another coinbase.
func otherATX(t *testing.T, blob []byte, n *network.Params, key signing.Key) []byte {
	m, err := atx.Decode(blob, n.ATXVersions)
	require.NoError(t, err)
	prefix := n.Genesis.ID()
	if m.V1 != nil {
		m.V1.Coinbase[23]++
		m.V1.Signature, err = key.Sign(prefix[:], signing.SignATXv1{ATX: m.V1})
		require.NoError(t, err)
		return codec.MustEncode(m.V1)
	}
	m.V2.Coinbase[23]++
	m.V2.Signature, err = key.Sign(prefix[:], signing.SignATXv2{ATX: m.V2})
	require.NoError(t, err)
	return codec.MustEncode(m.V2)
}

// Only the key makes evidence, so a service that lies halts nothing.
func TestWitness_VerifiesSignatures(t *testing.T) {
	dir, keys := identities(t, 1)
	w := start(t, network.Fastnet(), func(s *setup) { s.config.Identities = dir })
	genesis, id, meta := w.cfg.Network.Genesis.ID(), keys[0].NodeID(), wire.HareMetadata{Layer: 1}
	m := contract.SignedMessage{NodeID: id, Domain: uint8(signing.Hare), Body: codec.MustEncode(&meta)}
	for _, expected := range []signing.Reason{signing.Guarded, signing.OtherSigner} {
		_, err := bus.Request(t.Context(), w.consensus, contract.Witness(),
			contract.WitnessRequest{Messages: []contract.SignedMessage{m}})
		require.NoError(t, err)
		require.Equal(t, expected, w.reason(t, id))
		m.Signature, err = keys[0].Sign(genesis[:], signing.SignHare{Meta: meta})
		require.NoError(t, err)
	}
	require.Empty(t, w.heldBy(t), "consensus requests no signatures for it")
	require.NoError(t, w.holder.Start(t.Context()))
	holds(t, w, 1) // it registers with PoETs

	resumed, err := NewTransfer(&w.cfg, w.db, w.clock.Now).Resume(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, resumed)
	w.listen(t, id)
	holds(t, w, 1)
}
