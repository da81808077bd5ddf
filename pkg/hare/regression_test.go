package hare_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func rule(t *testing.T, step hare.Step) hare.Rule {
	t.Helper()
	var broken *hare.RuleError
	require.True(t, errors.As(step.Err, &broken), "%v", step.Err)
	return broken.Rule
}

// A round above notify from an eligible identity crashes go-spacemesh.
func TestHandle_DropsRoundOutOfRange(t *testing.T) {
	for _, hare4 := range []bool{false, true} {
		h, _, _ := openSession(t, hare4)
		for round := wire.Notify + 1; round != 0; round++ {
			step := h.Handle("peer", raw(messageBy(hare4, 1, wire.IterRound{Round: round}, 0)))
			require.Equal(t, validation.Ignore, step.Action)
			require.Equal(t, hare.RoundRange, rule(t, step))
		}
		runToEnd(t, h)
	}
}

// runToEnd executes every round of the session.
func runToEnd(t *testing.T, h *hare.Hare) (effects []hare.Effect) {
	t.Helper()
	for range 100 {
		at, ok := h.NextTick()
		if !ok {
			return effects
		}
		effects = append(effects, h.Tick(at)...)
	}
	t.Fatal("session does not end")
	return nil
}

// A preround list that exceeds a response crashes go-spacemesh's server.
func TestServe_RejectsTooLongList(t *testing.T) {
	h, o, _ := openSession(t, true)
	for n := range wire.MaxCompactResponse + 1 {
		p := openProposal(9)
		p.ID = wire.ProposalID{9, byte(n >> 8), byte(n)}
		p.ATX = wire.ATXID(wire.Sum(p.ID[:]))
		p.FirstProof = &wire.VrfSignature{9, byte(n >> 8), byte(n)}
		require.NoError(t, o.proposals.Add(p))
	}
	m := messageBy(true, 1, wire.IterRound{}, 0)
	for _, p := range o.proposals.Local(openLayer) {
		m.Body.Value.CompactProposals = append(m.Body.Value.CompactProposals, *p.Compact)
	}
	require.Greater(t, len(m.Body.Value.CompactProposals), wire.MaxCompactResponse)
	id := m.Body.Hash()
	require.Equal(t, validation.Accept, h.Handle("peer", raw(m)).Action)
	_, ok := h.Serve(id[:])
	require.False(t, ok)

	local := messageBy(true, 2, wire.IterRound{}, 0)
	for _, p := range o.proposals.Local(openLayer) {
		local.Body.Value.Proposals = append(local.Body.Value.Proposals, p.ID)
	}
	require.Equal(t, hare.FetchFull, rule(t, h.Signed(local)))
}

// With more proposals than a message may have, the preround has as many as fit.
func TestHare_SendsAsManyProposalsAsFit(t *testing.T) {
	h, o, effects := openSession(t, false, wire.NodeID{7})
	o.seats[wire.NodeID{7}] = 3
	for n := range wire.MaxHareProposals {
		p := openProposal(9)
		p.ID = wire.ProposalID{9, byte(n >> 8), byte(n)}
		p.ATX = wire.ATXID(wire.Sum(p.ID[:]))
		require.NoError(t, o.proposals.Add(p))
	}
	prove := effects[1].(hare.Prove)
	require.Empty(t, h.Proofs(openLayer, prove.At, []hare.Proof{{Node: wire.NodeID{7}}}))
	sign := h.Tick(genesisTime.Add(time.Second))[0].(hare.Sign)
	require.Len(t, sign.Messages[0].Body.Value.Proposals, wire.MaxHareProposals)
}

// The number of cached messages of senders without proven seats is limited.
func TestHandle_BoundsUnprovenMessages(t *testing.T) {
	h, _, _ := openSession(t, true)
	served := 0
	var hashes []wire.Hash32
	for sender := range uint32(2000) {
		m := messageBy(true, sender, wire.IterRound{}, 0)
		m.Body.Eligibility.Proof[0] = 0xff
		require.Equal(t, hare.ZeroGrade, rule(t, h.Handle("peer", raw(m))))
		hashes = append(hashes, m.Body.Hash())
	}
	for _, id := range hashes {
		if _, ok := h.Serve(id[:]); ok {
			served++
		}
	}
	require.Equal(t, 256, served)
}

// The number of waiting messages with unknown compact ids is limited per peer.
func TestHandle_BoundsWaitingMessages(t *testing.T) {
	h, _, _ := openSession(t, true)
	pending := map[hare.Peer]int{}
	var tickets []hare.Ticket
	for i := range uint32(3000) {
		m := messageBy(true, i, wire.IterRound{}, 0)
		m.Body.Value.CompactProposals = []wire.CompactProposalID{{0xaa}}
		peer := hare.Peer(rune('a' + i%30))
		if step := h.Handle(peer, raw(m)); step.Action == validation.Unknown {
			pending[peer]++
			tickets = append(tickets, step.Ticket)
		} else {
			require.Equal(t, hare.FetchFull, rule(t, step))
		}
	}
	require.Len(t, tickets, 256)
	for _, n := range pending {
		require.LessOrEqual(t, n, 16)
	}
	for _, ticket := range tickets {
		require.Equal(t, hare.FetchFull, rule(t, h.Fetched(ticket, nil, errPeer)))
		require.Equal(t, hare.FetchFull, rule(t, h.Fetched(ticket, nil, errPeer)))
	}
}

// Hare4 accepts no preround in a layer without local proposals.
func TestHandle_CompactListWithoutLocalProposals(t *testing.T) {
	o := newOpen()
	h, err := hare.New(openParams(true), o, o)
	require.NoError(t, err)
	h.StartLayer(hare.LayerStart{Layer: openLayer, Start: genesisTime, Synced: true, Beacon: openBeacon()})
	require.Equal(t, hare.NoProposals, rule(t, h.Handle("peer", raw(messageBy(true, 1, wire.IterRound{}, 0)))))
}

// The response arrives after the end of the session.
func TestFetched_AfterEndOfSession(t *testing.T) {
	h, _, _ := openSession(t, true)
	m := messageBy(true, 1, wire.IterRound{}, 0)
	m.Body.Value.CompactProposals = []wire.CompactProposalID{{0xaa}}
	step := h.Handle("peer", raw(m))
	require.Equal(t, validation.Unknown, step.Action)
	runToEnd(t, h)
	require.Equal(t, hare.NotRegistered, rule(t, h.Fetched(step.Ticket, []byte{4, 0}, nil)))
}

// Messages of iterations that are not reached are relayed, but their number is limited,
// and the lists of those that no tally reads are not stored.
func TestProtocol_BoundsIdleMessages(t *testing.T) {
	p := hare.NewProtocol(10, 4)
	kept := 0
	for sender := range uint32(70_000) {
		m := messageBy(false, sender, wire.IterRound{Iter: 200, Round: wire.Propose}, 0)
		m.Body.Value.Proposals = make([]wire.ProposalID, 1)
		gossip, _ := p.Receive(hare.Input{Message: m, Hash: wire.Hash32{1}, Grade: 5})
		if gossip {
			kept++
		}
	}
	require.Equal(t, 1<<16, kept)
	// Messages that a tally reads are still accepted.
	m := messageBy(false, 1, wire.IterRound{}, 0)
	gossip, _ := p.Receive(hare.Input{Message: m, Hash: wire.Hash32{1}, Grade: 5})
	require.True(t, gossip)
}

// A proof is only stored; hare does not gossip it.
func TestHandle_ReportsEquivocationOnce(t *testing.T) {
	h, _, _ := openSession(t, false)
	at := wire.IterRound{Round: wire.Propose}
	require.Equal(t, validation.Accept, h.Handle("peer", raw(messageBy(false, 1, at, 1))).Action)
	second := h.Handle("peer", raw(messageBy(false, 1, at, 2)))
	require.Equal(t, validation.Accept, second.Action)
	require.Len(t, second.Effects, 1)
	require.Equal(t, messageBy(false, 1, at, 2).Sender, second.Effects[0].(hare.Equivocation).Node)
	// The identity table is not updated yet, but the sender is known to be malicious.
	commit := wire.IterRound{Round: wire.Commit}
	require.Equal(t, validation.Accept, h.Handle("peer", raw(messageBy(false, 1, commit, 1))).Action)
	other := h.Handle("peer", raw(messageBy(false, 1, commit, 2)))
	require.Equal(t, hare.GradedGossip, rule(t, other))
	require.Empty(t, other.Effects)
}

// The first iteration reads the commits of iteration 255, as in the whole network.
func TestProtocol_FirstCommitReadsIteration255(t *testing.T) {
	for _, wrapped := range []bool{false, true} {
		p := hare.NewProtocol(2, 4)
		handle := func(sender uint32, at wire.IterRound, list []wire.ProposalID, ref *wire.Hash32) {
			m := messageBy(false, sender, at, 0)
			m.Body.Value = wire.HareValue{Proposals: list, Reference: ref}
			gossip, _ := p.Receive(hare.Input{Message: m, Hash: m.Body.Hash(), Grade: 5})
			require.True(t, gossip)
		}
		p.Execute() // preround
		part := []wire.ProposalID{{1}}
		for sender := range uint32(2) {
			handle(sender, wire.IterRound{}, []wire.ProposalID{{1}, {2}}, nil)
			if wrapped {
				at := wire.IterRound{Iter: 255, Round: wire.Commit}
				handle(sender, at, nil, new(hare.ListReference(part)))
			}
		}
		p.Execute() // softlock
		p.Execute() // propose
		handle(0, wire.IterRound{Round: wire.Propose}, part, nil)
		p.Execute() // wait1
		p.Execute() // wait2
		out := p.Execute()
		require.Equal(t, wire.Commit, out.At.Round)
		require.Equal(t, wrapped, out.Value != nil)
	}
}
