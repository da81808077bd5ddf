package blocks_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// transaction stores a transaction with or without a header.
func (w *world) transaction(n byte, header bool) wire.TransactionID {
	w.t.Helper()
	id := wire.TransactionID{n}
	var h []byte
	if header {
		h = codec.MustEncode(&wire.TxHeader{Principal: wire.Address{n}, MaxGas: 1, GasPrice: 1})
	}
	w.exec("INSERT INTO state.transactions VALUES ($1, $2, 0, $3)", id[:], []byte{n}, h)
	return id
}

func (w *world) events(kind string) int {
	return one[int](w, "SELECT count(*) FROM consensus.outbox WHERE subject = $1", "events.consensus."+kind)
}

// approved counts the events that hare decided a layer.
func (w *world) approved() (n int) {
	const updates = "SELECT array_agg(body) FROM consensus.outbox WHERE subject = 'events.consensus.layer_update'"
	for _, body := range one[[][]byte](w, updates) {
		var event contract.Event
		var update events.LayerUpdate
		require.NoError(w.t, protobuf.Unmarshal(body, &event))
		require.NoError(w.t, protobuf.Unmarshal(event.Data, &update))
		if update.Status == events.LayerApproved {
			n++
		}
	}
	return n
}

// An empty layer is not applied before votes verify it.
func TestWorker_EmptyOutput(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.empty(layer)
	require.Empty(t, w.executed)
	id, c := w.certified(layer)
	require.Zero(t, id)
	require.NotEmpty(t, c.Signatures)
	require.Equal(t, layer, w.engine.Status().Processed)
	require.Equal(t, 1, w.approved())
}

func TestWorker_OptimisticExecution(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	a, b := w.transaction(1, true), w.transaction(2, true)
	ids := w.add(w.propose(layer, w.hash(layer-1), a, b))
	w.put(layer, ids)
	w.settled(layer)

	require.Len(t, w.optimistic, 1)
	require.ElementsMatch(t, []wire.TransactionID{a, b}, w.optimistic[0].TxIDs)
	require.Len(t, w.optimistic[0].Rewards, 2)
	require.EqualValues(t, 5, w.optimistic[0].TickHeight)
	made := &wire.Block{InnerBlock: w.optimistic[0]}
	made.TxIDs = made.TxIDs[1:]
	require.Equal(t, made.ID(), w.applied(layer))
	require.Empty(t, w.executed, "nothing is executed again")
	require.Empty(t, w.reverted)
	id, _ := w.certified(layer)
	require.Equal(t, made.ID(), id)
	require.Equal(t, layer, w.engine.Status().InState)
	require.NotZero(t, w.hash(layer))
	require.Equal(t, 2, w.events("proposal"), "both proposals are this node's")
	require.Equal(t, 1, w.approved())
}

func TestWorker_BlockWithoutMeshHash(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	tx := w.transaction(1, true)
	ids := w.add(w.propose(layer, wire.Hash32{}, tx))
	w.put(layer, ids)
	w.settled(layer)
	require.Empty(t, w.optimistic)
	require.Len(t, w.executed, 1)
	id, _ := w.certified(layer)
	require.Equal(t, id, w.applied(layer))
	require.NotZero(t, id)
}

// The state lacks a block of an earlier layer: it has to be fetched, though hare decides each layer.
func TestWorker_ReportsMissingBlocks(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.put(layer, w.add(w.propose(layer, w.hash(layer-1), w.transaction(1, true))))
	w.settled(layer)
	id := w.applied(layer)
	require.Empty(t, w.missing)
	w.exec("DELETE FROM state.layers WHERE layer = $1", int64(layer))
	w.exec("DELETE FROM state.blocks WHERE layer = $1", int64(layer))
	w.empty(layer + 1)
	require.Equal(t, []wire.BlockID{id}, w.missing)
}

// A layer waits for the one below; then both blocks are made.
func TestWorker_LayerWaitsForTheOneBelow(t *testing.T) {
	w := newWorld(t)
	below, layer := w.genesis+1, w.genesis+2
	w.at(layer)
	hash := wire.HashATXList(nil)
	// The opinion on the layer below is known only when its block is; the plan
	// must be made before, so that it has to wait.
	w.put(below, w.add(w.propose(below, hash)))
	w.settled(below)
	require.Len(t, w.optimistic, 1)

	w.exec("DELETE FROM state.layers WHERE layer = $1", int64(below)) // as if the execution took longer
	w.put(layer, w.add(w.propose(layer, w.hash(below))))
	w.worker.Notify()
	w.put(layer+1, nil) // refused, since it has not started; the worker has handled the one before
	w.settled(layer + 1)
	require.True(t, w.hareLayers.Contains(layer))
	w.exec("INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(below), make([]byte, 20))
	w.worker.Notify()
	w.settled(layer)
	require.Len(t, w.optimistic, 2)
}

func TestWorker_ReleasesLayersWithoutBlock(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	hash := w.hash(layer - 1)
	for name, proposals := range map[string][]wire.ProposalID{
		"unknown proposals":       {{1}},
		"another history":         w.add(w.propose(layer, wire.Hash32{1})),
		"a transaction not here":  w.add(w.propose(layer, hash, wire.TransactionID{9})),
		"a transaction unchecked": w.add(w.propose(layer, hash, w.transaction(3, false))),
	} {
		t.Run(name, func(t *testing.T) {
			w.put(layer, proposals)
			w.settled(layer)
			require.Zero(t, one[int](w, "SELECT count(*) FROM consensus.certificates WHERE layer = $1", int64(layer)))
			require.Zero(t, one[int](w, "SELECT count(*) FROM state.blocks"))
		})
	}
	w.mu.Lock()
	w.refuse = true
	w.mu.Unlock()
	w.put(layer, w.add(w.propose(layer, hash)))
	w.settled(layer)
	require.Zero(t, one[int](w, "SELECT count(*) FROM consensus.certificates WHERE layer = $1", int64(layer)))
}

func TestWorker_FetchesMissingProposals(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	proposals := w.propose(layer, w.hash(layer-1))
	w.add(proposals[:1])
	w.mu.Lock()
	w.peers = proposals
	w.mu.Unlock()
	w.put(layer, idsOf(proposals))
	w.settled(layer)
	require.NotZero(t, w.applied(layer))
}

func TestWorker_ValidatesCertifyMessages(t *testing.T) {
	w := newWorld(t)
	w.empty(w.genesis + 1)
	_, c := w.certified(w.genesis + 1)
	raw := codec.MustEncode(&c.Signatures[0])
	ask := func(peer string, body []byte) validation.Action {
		j, err := w.worker.Handle(t.Context(), contract.PeerMessage{Peer: peer, Body: body})
		require.NoError(t, err)
		return j.Action
	}
	require.Equal(t, validation.Accept, ask("x", raw),
		"the layer is certified, and the message is relayed without validation")
	require.Equal(t, validation.Reject, ask("x", raw[1:]))
	other := c.Signatures[0]
	other.BlockID = wire.BlockID{1}
	require.Equal(t, validation.Reject, ask("x", codec.MustEncode(&other)), "the signature is of another message")
	other.LayerID += 1000
	require.Equal(t, validation.Ignore, ask("x", codec.MustEncode(&other)))
	w.listening.Store(false)
	require.Equal(t, validation.Ignore, ask("x", raw[1:]))
}

// Certify messages are published once, even if hare's output is enqueued again.
func TestWorker_PublishesCertifyMessages(t *testing.T) {
	w := newWorld(t)
	w.empty(w.genesis + 1)
	_, c := w.certified(w.genesis + 1)
	out := natstest.Published(t, w.gossip, contract.TopicCertify)
	for range w.smeshers {
		var m wire.CertifyMessage
		require.NoError(t, codec.Decode(<-out, &m))
		require.Equal(t, w.genesis+1, m.LayerID)
		require.NotNil(t, w.smesher(m.SmesherID))
	}
	require.NotEmpty(t, c.Signatures)
}

// If a process dies after the state executed a layer ahead of its block, the next one
// adopts the block as hare's output.
func TestEngine_AdoptsExecutedBlockAfterCrash(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	proposals := w.propose(layer, w.hash(layer-1))
	w.stop()
	w.exec("INSERT INTO consensus.executing VALUES ($1)", int64(layer))
	b := &wire.Block{
		InnerBlock: wire.InnerBlock{
			LayerIndex: layer, TickHeight: 5, Rewards: []wire.AnyReward{
				{AtxID: proposals[0].Proposal.AtxID, Weight: wire.RatNum{Num: 1, Denom: 1}},
			},
		},
	}
	id := b.ID()
	require.NoError(t, w.storeBlock(t.Context(), b))
	w.exec("INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(layer), id[:])
	w.start()
	_, err := w.engine.Process(t.Context(), layer)
	require.NoError(t, err)
	require.Empty(t, w.reverted)
	require.Equal(t, id, w.applied(layer))
	require.Zero(t, one[int](w, "SELECT count(*) FROM consensus.executing"))
	require.Equal(t, id[:], one[[]byte](w, "SELECT block FROM consensus.certificates WHERE layer = $1 AND valid",
		int64(layer)))

	w.at(layer + 1)
	proposals = w.propose(layer+1, w.hash(layer))
	w.put(layer+1, w.add(proposals))
	w.settled(layer + 1)
	require.NotZero(t, w.applied(layer+1))
	require.Zero(t, one[int](w, "SELECT count(*) FROM consensus.executing"))
}

func TestWorker_RetriesAdoptionOfExecutedLayer(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.exec("ALTER TABLE consensus.certificates RENAME TO gone")
	w.put(layer, w.add(w.propose(layer, w.hash(layer-1))))
	require.Eventually(t, func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		return len(w.optimistic) > 0
	}, 30*time.Second, time.Millisecond)
	require.True(t, w.hareLayers.Contains(layer))
	w.exec("ALTER TABLE consensus.gone RENAME TO certificates")
	w.worker.Notify()
	w.settled(layer)
	require.Empty(t, w.reverted)
	id, _ := w.certified(layer)
	require.Equal(t, id, w.applied(layer))
}

// An output that an earlier process did not certify is certified by the next.
func TestWorker_CertifiesAfterRestart(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.put(layer, w.add(w.propose(layer, w.hash(layer-1))))
	want, _ := w.certified(layer)
	w.stop()
	w.exec("UPDATE consensus.certificates SET blob = NULL")
	w.start()
	got, _ := w.certified(layer)
	require.Equal(t, want, got)
}

// certificate is signed by the node's identities for a block.
func (w *world) certificate(layer wire.LayerID, id wire.BlockID) []byte {
	w.t.Helper()
	c := wire.Certificate{BlockID: id}
	for _, s := range w.smeshers {
		m := wire.CertifyMessage{
			CertifyContent: wire.CertifyContent{
				LayerID: layer, BlockID: id, Proof: vrf.Prove(s.seed, eligibility.Message(beacon, block.Round, layer)),
			},
			SmesherID: s.id,
		}
		count, err := w.engine.Oracle.Count(w.engine.Certificates.Seat(layer, s.id, m.Proof))
		require.NoError(w.t, err)
		m.EligibilityCnt = count
		m.Signature = w.sign(s, signing.Hare, m.SignedBytes())
		c.Signatures = append(c.Signatures, m)
	}
	return codec.MustEncode(&c)
}

func (w *world) importLayer(n contract.LayerData) {
	w.t.Helper()
	j, err := w.engine.ImportLayer(w.t.Context(), n)
	require.NoError(w.t, err)
	require.Equal(w.t, validation.Accept, j.Action, "%s %s", j.Rule, j.Detail)
}

// A node votes for the output of local hare, even if it had adopted a certificate of
// another block.
func TestEngine_LocalOutputOverridesCertificate(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.importLayer(contract.LayerData{Layer: layer, Certificate: w.certificate(layer, wire.BlockID{})})
	local := &wire.Block{InnerBlock: wire.InnerBlock{
		LayerIndex: layer, TickHeight: 5, Rewards: []wire.AnyReward{
			{AtxID: w.smeshers[0].atx, Weight: wire.RatNum{Num: 1, Denom: 1}},
		},
	}}
	id, err := w.engine.AdoptOutput(t.Context(), layer, local, nil)
	require.NoError(t, err)
	_, err = w.engine.Process(t.Context(), layer)
	require.NoError(t, err)
	require.Equal(t, id, w.applied(layer))
}

// A node that has missed a layer fetches the block after its certificate. It must not count it as
// late, and vote against it.
func TestEngine_CertificateWaitsForItsBlock(t *testing.T) {
	for _, restart := range []bool{false, true} {
		w := newWorld(t)
		layer := w.genesis + 1
		fetched := &wire.Block{InnerBlock: wire.InnerBlock{
			LayerIndex: layer, TickHeight: 5, Rewards: []wire.AnyReward{
				{AtxID: w.smeshers[0].atx, Weight: wire.RatNum{Num: 1, Denom: 1}},
			},
		}}
		w.importLayer(contract.LayerData{Layer: layer, Certificate: w.certificate(layer, fetched.ID())})
		_, err := w.engine.Process(t.Context(), layer)
		require.NoError(t, err)
		if restart {
			w.stop()
			w.start()
		}

		require.NoError(t, w.storeBlock(t.Context(), fetched))
		reply, err := w.engine.Process(t.Context(), layer)
		require.NoError(t, err)
		require.Equal(t, layer, reply.InState, "restart: %t", restart)
		require.Equal(t, fetched.ID(), w.applied(layer), "restart: %t", restart)
	}
}

// With two valid certificates the layer counts as empty, and its applied block is
// reverted.
func TestEngine_SecondCertificateEmptiesTheLayer(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	w.put(layer, w.add(w.propose(layer, wire.Hash32{})))
	w.certified(layer)
	w.settled(layer)
	require.NotZero(t, w.applied(layer))
	w.importLayer(contract.LayerData{Layer: layer, Certificate: w.certificate(layer, wire.BlockID{9})})
	_, err := w.engine.Process(t.Context(), layer)
	require.NoError(t, err)
	w.mu.Lock()
	defer w.mu.Unlock()
	require.Equal(t, []wire.LayerID{layer - 1}, w.reverted)
}

// The first two ballots of an equivocator prove it. Further ones are relayed like other
// ballots, without another report.
func TestEngine_ReportsEquivocatorOnce(t *testing.T) {
	w := newWorld(t)
	s, layer := w.smeshers[0], w.genesis+1
	gossip := func(opinion wire.Opinion) validation.Result {
		p := &wire.Proposal{Ballot: wire.Ballot{
			InnerBallot: wire.InnerBallot{Layer: layer, AtxID: s.atx, OpinionHash: opinion.Hash, RefBallot: s.first},
			Votes:       opinion.Votes, SmesherID: s.id, EligibilityProofs: s.proofs[layer],
		}}
		p.Ballot.Signature = w.sign(s, signing.Ballot, p.Ballot.SignedBytes())
		p.Signature = w.sign(s, signing.Proposal, p.SignedBytes())
		j, err := w.engine.GossipedProposal(t.Context(), w.proposals, contract.PeerMessage{
			Peer: "x", Body: codec.MustEncode(p),
		})
		require.NoError(t, err)
		return j
	}
	second := gossip(wire.Opinion{Hash: tortoise.OpinionHash(nil, false, nil)})
	require.Equal(t, validation.Ignore, second.Action)
	require.Equal(t, string(proposal.RuleMaliciousBallot), second.Rule)
	third := gossip(wire.Opinion{
		Hash: tortoise.OpinionHash(nil, true, nil), Votes: wire.Votes{Abstain: []wire.LayerID{w.genesis}},
	})
	require.Equal(t, validation.Accept, third.Action, "%s %s", third.Rule, third.Detail)
}

func TestWorker_CountsLayersInWhichLocalProposalsAreRefused(t *testing.T) {
	w := newWorld(t)
	layer := w.genesis + 1
	refusedAfter := func(output ...wire.ProposalID) float64 {
		w.put(layer, output)
		require.Eventually(t, func() bool { return !w.hareLayers.Contains(layer) }, time.Minute, time.Millisecond)
		families, err := w.registry.Gather()
		require.NoError(t, err)
		last := families[len(families)-1]
		require.Equal(t, "smeshery_consensus_proposals_refused_layers", last.GetName())
		return last.GetMetric()[0].GetGauge().GetValue()
	}
	require.Zero(t, refusedAfter(wire.ProposalID{1}), "it has not proposed")
	local := w.add(w.propose(layer, wire.Hash32{}))
	require.EqualValues(t, 1, refusedAfter(wire.ProposalID{1}))
	require.Zero(t, refusedAfter(local[0]))
}
