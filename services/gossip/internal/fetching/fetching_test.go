package fetching_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
)

const (
	failed   = contract.FetchFailed
	stored   = contract.FetchStored
	rejected = contract.FetchRejected
)

func (n *node) record(protocol string, request []byte) {
	var b wire.RequestBatch
	if protocol != fetch.ByHash && protocol != fetch.ActiveSet || codec.Decode(request, &b) != nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, m := range b.Requests {
		n.asked = append(n.asked, m.Hash)
	}
}

func valid(hashes ...wire.Hash32) *store { return having("valid", hashes...) }

func having(body string, hashes ...wire.Hash32) *store {
	s := &store{blobs: make(map[wire.Hash32][]byte)}
	for _, h := range hashes {
		s.blobs[h] = []byte(body)
	}
	return s
}

func TestFetch_StoresObjectsAndReportsMissingOnes(t *testing.T) {
	w := start(t, fetching.Config{})
	a, b, gone := wire.Hash32{1}, wire.Hash32{2}, wire.Hash32{3}
	one, two := w.join(1, valid(a), false), w.join(2, valid(b), false)
	require.Equal(t, []contract.FetchOutcome{stored, failed, stored, stored}, w.fetchATXs(nil, a, gone, b, a))
	require.True(t, w.owner.has(a) && w.owner.has(b))
	for _, p := range []*node{one, two} {
		asked := 0
		for _, h := range p.requests() {
			if h == gone {
				asked++
			}
		}
		require.Equal(t, 1, asked, "each peer is asked once for an object that none has")
	}
	require.Equal(t, map[contract.FetchOutcome]int{stored: 2, failed: 1}, w.outcomes)
}

func TestFetch_AsksHoldersFirst(t *testing.T) {
	w := start(t, fetching.Config{})
	a := wire.Hash32{1}
	var others []*node
	for n := range byte(5) {
		others = append(others, w.join(n+1, valid(a), false))
	}
	holder := w.join(9, valid(a), false)
	require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{holder}, a))
	require.Equal(t, []wire.Hash32{a}, holder.requests())
	for _, p := range others {
		require.Empty(t, p.requests())
	}
}

func TestFetch_NoPeers(t *testing.T) {
	w := start(t, fetching.Config{})
	require.Equal(t, []contract.FetchOutcome{failed, failed}, w.fetchATXs(nil, wire.Hash32{1}, wire.Hash32{2}))
}

func TestFetch_ReplacesSlowPeer(t *testing.T) {
	w := start(t, fetching.Config{Timeout: 50 * time.Millisecond})
	a := wire.Hash32{1}
	slow := w.join(1, valid(a), true)
	w.join(2, valid(a), false)
	require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{slow}, a))
	require.Equal(t, []wire.Hash32{a}, slow.requests())
}

func TestFetch_AsksAgainAfterFailures(t *testing.T) {
	w := start(t, fetching.Config{Timeout: 10 * time.Millisecond, RetryDelay: time.Millisecond})
	a := wire.Hash32{1}
	slow := w.join(1, valid(a), true)
	require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, a))
	require.Len(t, slow.requests(), 5)
}

// A peer can send anything for a hash: it is disconnected, and the object comes from another.
func TestFetch_DisconnectsPeerThatSendsAnotherObject(t *testing.T) {
	w := start(t, fetching.Config{})
	a := wire.Hash32{1}
	liar, honest := w.join(1, having("another", a), false), w.join(2, valid(a), false)
	require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{liar}, a))
	require.Equal(t, []string{honest.id.String()}, w.network.Peers())
	w.network.Disconnect(honest.id.String(), "")
	w.join(3, having("another", a), false)
	require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs(nil, a), "no peer has a valid one")
}

// refersTo makes the owner require the object named by the first byte of the body.
func (o *owner) refersTo(kind wire.Hint) {
	o.validate = func(f contract.FetchedObject) validation.Result {
		need := wire.Hash32{f.Body[0]}
		switch {
		case f.Body[0] == 'x':
			return validation.Result{Action: validation.Reject, Rule: "invalid"}
		case f.Body[0] != 0 && o.stored[need] == "":
			return validation.Result{Action: validation.Ignore, Missing: []validation.Missing{{Hint: kind, Hash: need}}}
		}
		return validation.Result{Action: validation.Accept}
	}
}

func TestFetch_DependenciesFirst(t *testing.T) {
	w := start(t, fetching.Config{})
	w.owner.refersTo(wire.HintPoet)
	s := &store{blobs: map[wire.Hash32][]byte{
		{1}: {2}, {2}: {3}, {3}: {0}, // a chain
		{4}: {5},             // refers to an object that no peer has
		{6}: {7}, {7}: {'x'}, // refers to an invalid object
	}}
	sender := w.join(1, s, false)
	require.Equal(t, []contract.FetchOutcome{stored, failed},
		w.fetchATXs([]*node{sender}, wire.Hash32{1}, wire.Hash32{4}))
	require.True(t, w.owner.has(wire.Hash32{3}))
	require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs([]*node{sender}, wire.Hash32{6}))
	require.Empty(t, w.network.Peers())
}

// Objects that refer to each other never become valid; their callers still get an outcome.
func TestFetch_CycleEndsWithDeadline(t *testing.T) {
	w := start(t, fetching.Config{})
	w.owner.refersTo(wire.HintATX)
	w.join(1, &store{blobs: map[wire.Hash32][]byte{{1}: {2}, {2}: {1}}}, false)
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	reply := w.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: []wire.Hash32{{1}}})
	require.Equal(t, []contract.FetchOutcome{failed}, reply.Outcomes)
}

func TestFetch_RepliesBeforeDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		idle := fetching.New(fetching.Config{}, fetching.Deps{Finished: func(wire.Hint, contract.FetchOutcome) {}})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		reply := idle.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: []wire.Hash32{{1}}})
		require.Equal(t, []contract.FetchOutcome{failed}, reply.Outcomes)
		require.NoError(t, ctx.Err())
	})
}

func TestFetch_EndsWithItsLastCaller(t *testing.T) {
	w := start(t, fetching.Config{Timeout: time.Hour})
	a := wire.Hash32{1}
	slow := w.join(1, valid(a), true)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan []contract.FetchOutcome, 1)
	go func() { ended <- w.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: []wire.Hash32{a}}).Outcomes }()
	require.Eventually(t, func() bool { return len(slow.requests()) == 1 }, patience, tick)
	cancel()
	require.Equal(t, []contract.FetchOutcome{failed}, <-ended)
	w.join(2, valid(a), false)
	slow.Disconnect(w.network.Peers()[0], "")
	slow.Disconnect(identity(0).String(), "")
	require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs(nil, a), "a later caller starts again")
}

func TestFetch_ManyObjectsWithBoundedMemory(t *testing.T) {
	w := start(t, fetching.Config{Memory: 64 << 10})
	const count, size = 10_000, 100 // 1 MB
	hashes, s := make([]wire.Hash32, count), &store{blobs: make(map[wire.Hash32][]byte)}
	for i := range hashes {
		binary.BigEndian.PutUint32(hashes[i][:], uint32(i))
		s.blobs[hashes[i]] = make([]byte, size)
	}
	w.owner.validate = func(contract.FetchedObject) validation.Result {
		return validation.Result{Action: validation.Accept}
	}
	w.join(1, s, false)
	for i, outcome := range w.fetchATXs(nil, hashes...) {
		require.Equal(t, stored, outcome, "object %d", i)
	}
	require.Len(t, w.owner.stored, count)
}

// It is no fault of a peer that the owner is slow.
func TestFetch_WaitsForMemory(t *testing.T) {
	w := start(t, fetching.Config{Memory: 1500, RetryDelay: time.Millisecond})
	a, b := wire.Hash32{1}, wire.Hash32{2}
	validating, proceed := make(chan struct{}, 2), make(chan struct{})
	w.owner.validate = func(contract.FetchedObject) validation.Result {
		validating <- struct{}{}
		select {
		case <-proceed:
		case <-t.Context().Done():
		}
		return validation.Result{Action: validation.Accept}
	}
	p := w.join(1, having(string(make([]byte, 1000)), a, b), false)
	outcomes := make(chan contract.FetchOutcome, 2)
	go func() { outcomes <- w.fetchATXs(nil, a)[0] }()
	<-validating
	go func() { outcomes <- w.fetchATXs(nil, b)[0] }()
	require.Eventually(t, func() bool { return len(p.requests()) > 20 || len(outcomes) > 0 }, patience, tick)
	close(proceed)
	require.Equal(t, []contract.FetchOutcome{stored, stored}, []contract.FetchOutcome{<-outcomes, <-outcomes})
}

func TestFetch_DoesNotWaitForMemoryInVain(t *testing.T) {
	w := start(t, fetching.Config{Memory: 1500, RetryDelay: time.Millisecond})
	w.owner.refersTo(wire.HintATX)
	w.join(1, &store{blobs: map[wire.Hash32][]byte{
		{1}: bytes.Repeat([]byte{2}, 1000), {2}: make([]byte, 1000), {3}: make([]byte, 2000),
	}}, false)
	require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, wire.Hash32{3}), "it never fits")
	require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, wire.Hash32{1}), "nor does its dependency")
	require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs(nil, wire.Hash32{2}))
}

func TestLists_OfPeers(t *testing.T) {
	w := start(t, fetching.Config{})
	block := wire.BlockID{7}
	p := w.join(1, &store{
		atxs: []wire.ATXID{{1}, {2}}, malicious: []wire.NodeID{{3}}, ballots: []wire.BallotID{{4}},
		certificates: map[wire.BlockID][]byte{block: codec.MustEncode(&wire.Certificate{BlockID: block})},
	}, false)
	require.Equal(t, w.Best(5), []peer.ID{p.id})
	atxs, err := w.EpochATXs(t.Context(), p.id, 2)
	require.NoError(t, err)
	require.Equal(t, []wire.ATXID{{1}, {2}}, atxs)
	malicious, err := w.MaliciousIDs(t.Context(), p.id)
	require.NoError(t, err)
	require.Equal(t, []wire.NodeID{{3}}, malicious)
	ballots, err := w.LayerBallots(t.Context(), p.id, 9)
	require.NoError(t, err)
	require.Equal(t, []wire.BallotID{{4}}, ballots)
	hashes, err := w.MeshHashes(t.Context(), p.id, fetch.NewMeshHashRequest(3, 5))
	require.NoError(t, err)
	require.Equal(t, []wire.Hash32{{3}, {4}, {5}}, hashes)
	opinion, err := w.Opinion(t.Context(), p.id, 9)
	require.NoError(t, err)
	require.Equal(t, wire.LayerOpinion{PrevAggHash: wire.Hash32{8}, Certified: &block}, opinion)
	certificate, err := w.Certificate(t.Context(), p.id, 9, block)
	require.NoError(t, err)
	require.Equal(t, block, certificate.BlockID)
	_, err = w.Certificate(t.Context(), p.id, 9, wire.BlockID{8})
	require.ErrorIs(t, err, fetch.ErrMalformedResponse)
	_, err = w.Opinion(t.Context(), p.id, 0)
	require.ErrorContains(t, err, "layer 0")
}
