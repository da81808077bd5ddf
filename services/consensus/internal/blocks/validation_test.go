package blocks_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestEngine_CertifierCannotClaimMoreSeats(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	var c wire.Certificate
	require.NoError(t, codec.Decode(w.certificate(layer, wire.BlockID{}), &c))
	for i := range c.Signatures {
		m := &c.Signatures[i]
		m.EligibilityCnt++
		m.Signature = w.sign(w.smesher(m.SmesherID), signing.Hare, m.SignedBytes())
		r, err := w.engine.Certificates.Certify(t.Context(), codec.MustEncode(m))
		require.NoError(t, err)
		require.Equal(t, validation.Result{Action: validation.Ignore, Rule: "not_eligible"}, r)
	}
	r, err := w.engine.ImportLayer(t.Context(), contract.LayerData{Layer: layer, Certificate: codec.MustEncode(&c)})
	require.NoError(t, err)
	require.Equal(t, validation.Reject, r.Action)
}

func TestEngine_CertificateHasNoResultWhileATableFails(t *testing.T) {
	w := newWorld(t)
	data := contract.LayerData{Layer: w.genesis + 1, Certificate: w.certificate(w.genesis+1, wire.BlockID{})}
	for _, fault := range []storetest.Fault{
		storetest.Missing("state.blocks"), storetest.Missing("consensus.certificates"),
		storetest.Full("consensus.certificates"),
	} {
		fault.During(t, w.rows, func() {
			r, err := w.engine.ImportLayer(t.Context(), data)
			require.Error(t, err, fault)
			require.Zero(t, r, fault)
		})
	}
	w.importLayer(data)
	w.certified(data.Layer)
}

func TestEngine_VerifiesProofsOfBeaconProposals(t *testing.T) {
	w := newWorld(t)
	w.engine.Beacons.SetSync(true, true)
	provedBy := func(s *smesher) validation.Action {
		input := vrf.BeaconMessage{Nonce: 3, Epoch: second}
		m := wire.BeaconProposalMessage{
			EpochID: second, NodeID: w.smeshers[0].id, VRFSignature: vrf.Prove(s.seed, input.Bytes()),
		}
		r, err := w.engine.Beacons.Handle(contract.TopicBeaconProposal)(t.Context(),
			contract.PeerMessage{Body: codec.MustEncode(&m)})
		require.NoError(t, err)
		return r.Action
	}
	require.Equal(t, validation.Ignore, provedBy(w.smeshers[1]))
	require.Equal(t, validation.Accept, provedBy(w.smeshers[0]))
}

// No block could be built if hare agreed on such a proposal.
func TestEngine_IgnoresAProposalWithUnavailableTransactions(t *testing.T) {
	w := newWorld(t)
	s, p := w.smeshers[0], &wire.Proposal{TxIDs: []wire.TransactionID{{1}}}
	ballot := one[[]byte](w, "SELECT blob FROM consensus.ballots WHERE id = $1", s.first[:])
	require.NoError(t, codec.Decode(ballot, &p.Ballot))
	p.Signature = w.sign(s, signing.Proposal, p.SignedBytes())
	message := contract.PeerMessage{Peer: "peer", Body: codec.MustEncode(p)}
	expect := func(action validation.Action, why string) {
		r, err := w.engine.GossipedProposal(t.Context(), w.proposals, message)
		require.Equal(t, action, r.Action, "%s: %s %s %v", why, r.Rule, r.Detail, err)
		require.Equal(t, action == validation.Unknown, err != nil, why)
		_, found := w.proposals.Find(p.ID())
		require.Equal(t, action == validation.Accept, found, why)
	}
	expect(validation.Unknown, "state is unavailable")

	missing, q := p.TxIDs, bus.Queue{Length: 4}
	serve(w, w.connect(contract.StateService), q, contract.LinkProposal(),
		func(context.Context, contract.ProposedTransactions) (contract.SelectReply, error) {
			return contract.SelectReply{Transactions: missing}, nil
		})
	expect(validation.Ignore, "the transaction is missing")
	missing = nil
	expect(validation.Accept, "the transaction is fetched")
}

func TestWorker_PublishesNoInvalidCertifyMessage(t *testing.T) {
	w := newWorld(t)
	ids := w.keys.Identities() // in the order of their messages
	w.mu.Lock()
	w.spoiled = ids[0]
	w.mu.Unlock()
	w.empty(w.genesis + 1)
	var first wire.CertifyMessage
	require.NoError(t, codec.Decode(<-natstest.Published(t, w.gossip, contract.TopicCertify), &first))
	require.Equal(t, ids[1], first.SmesherID)
}

func TestEngine_NextMessageStoresACertificateAfterAFailure(t *testing.T) {
	w := newWorld(t)
	w.stop() // the worker would certify the layer
	layer := w.genesis + 1
	_, err := w.engine.AdoptOutput(t.Context(), layer, nil, nil)
	require.NoError(t, err)
	var c wire.Certificate
	require.NoError(t, codec.Decode(w.certificate(layer, wire.BlockID{}), &c))
	storetest.Full("consensus.certificates").During(t, w.rows, func() {
		for i := range c.Signatures {
			_, err = w.engine.Certificates.Certify(t.Context(), codec.MustEncode(&c.Signatures[i]))
		}
		require.Error(t, err)
	})
	_, err = w.engine.Certificates.Certify(t.Context(), codec.MustEncode(&c.Signatures[0]))
	require.NoError(t, err)
	w.certified(layer)
}
