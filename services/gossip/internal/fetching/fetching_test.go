package fetching_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	failed   = contract.FetchFailed
	stored   = contract.FetchStored
	rejected = contract.FetchRejected
)

func valid(hashes ...wire.Hash32) *store { return having("valid", hashes...) }

func having(body string, hashes ...wire.Hash32) *store {
	s := &store{blobs: make(map[wire.Hash32][]byte)}
	for _, h := range hashes {
		s.blobs[h] = []byte(body)
	}
	return s
}

func TestFetch_StoresObjectsAndReportsMissingOnes(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a, b, gone := wire.Hash32{1}, wire.Hash32{2}, wire.Hash32{3}
		one, two := w.join(1, valid(a), ""), w.join(2, valid(b), "")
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
	})
}

func TestFetch_AsksHoldersFirst(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		var others []*node
		for n := range 5 {
			others = append(others, w.join(n+1, valid(a), ""))
		}
		holder := w.join(9, valid(a), "")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{holder}, a))
		require.Equal(t, []wire.Hash32{a}, holder.requests())
		for _, p := range others {
			require.Empty(t, p.requests())
		}
	})
}

func TestFetch_NoPeers(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		require.Equal(t, []contract.FetchOutcome{failed, failed}, w.fetchATXs(nil, wire.Hash32{1}, wire.Hash32{2}))
	})
}

func TestFetch_AsksSecondPeerBesideSlowOne(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a, start := wire.Hash32{1}, time.Now()
		slow := w.join(1, valid(a), "sluggish")
		w.join(2, valid(a), "")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{slow}, a))
		require.Less(t, time.Since(start), time.Second)
		require.Equal(t, []wire.Hash32{a}, slow.requests())
	})
}

func TestFetch_WaitsForSlowPeerThatAloneHasTheObject(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		slow := w.join(1, valid(a), "sluggish")
		w.join(2, valid(), "")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{slow}, a))
		w.requireBanned()
	})
}

// ATXs wait that long while RandomX builds its dataset. If they failed, the rest of their list would be dropped.
func TestFetch_OutlastsSlowValidation(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.takes = 70 * time.Second
		a := wire.Hash32{1}
		p := w.join(1, valid(a), "")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{p}, a))
		require.Equal(t, []wire.Hash32{a}, p.requests())
	})
}

func TestFetch_AsksAgainAfterFailures(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		busy := w.join(1, valid(a), "refusing")
		require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, a))
		require.Len(t, busy.requests(), 5)
	})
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
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.refersTo(wire.HintPoet)
		s := &store{blobs: map[wire.Hash32][]byte{
			{1}: {2}, {2}: {3}, {3}: {0}, // a chain
			{4}: {5},             // refers to an object that no peer has
			{6}: {7}, {7}: {'x'}, // refers to an invalid object
		}}
		sender := w.join(1, s, "")
		require.Equal(t, []contract.FetchOutcome{stored, failed},
			w.fetchATXs([]*node{sender}, wire.Hash32{1}, wire.Hash32{4}))
		require.True(t, w.owner.has(wire.Hash32{3}))
		require.Equal(t, []contract.FetchOutcome{rejected}, w.fetchATXs([]*node{sender}, wire.Hash32{6}))
		w.requireBanned(sender)
	})
}

// Objects that refer to each other never become valid; their callers still get an outcome.
func TestFetch_CycleEndsWithDeadline(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.refersTo(wire.HintATX)
		w.join(1, &store{blobs: map[wire.Hash32][]byte{{1}: {2}, {2}: {1}}}, "")
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		reply := w.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: []wire.Hash32{{1}}})
		require.Equal(t, []contract.FetchOutcome{failed}, reply.Outcomes)
	})
}

func TestFetch_EndsWithItsLastCaller(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		a := wire.Hash32{1}
		w.join(1, valid(a), "silent")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		reply := w.Fetch(ctx, wire.HintATX, contract.FetchRequest{Hashes: []wire.Hash32{a}})
		require.Equal(t, []contract.FetchOutcome{failed}, reply.Outcomes)
		require.NoError(t, ctx.Err(), "the reply comes before the deadline")
		honest := w.join(2, valid(a), "")
		<-time.After(5 * time.Second)
		require.Empty(t, honest.requests())
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs(nil, a), "a later caller starts again")
	})
}

func TestFetch_ManyObjectsWithBoundedMemory(t *testing.T) {
	inWorld(t, 256<<10, func(t *testing.T, w *world) {
		const count, size = 10_000, 100 // 1 MB
		hashes, s := make([]wire.Hash32, count), &store{blobs: make(map[wire.Hash32][]byte)}
		for i := range hashes {
			binary.BigEndian.PutUint32(hashes[i][:], uint32(i))
			s.blobs[hashes[i]] = make([]byte, size)
		}
		w.owner.validate = func(contract.FetchedObject) validation.Result {
			return validation.Result{Action: validation.Accept}
		}
		w.join(1, s, "")
		for i, outcome := range w.fetchATXs(nil, hashes...) {
			require.Equal(t, stored, outcome, "object %d", i)
		}
		require.Len(t, w.owner.stored, count)
	})
}

// It is no fault of a peer that the owner is slow.
func TestFetch_WaitsForMemory(t *testing.T) {
	inWorld(t, 4*1500, func(t *testing.T, w *world) {
		a, b := wire.Hash32{1}, wire.Hash32{2}
		w.owner.takes = 30 * time.Second
		w.owner.refersTo(wire.HintATX)
		p := w.join(1, having(string(make([]byte, 1000)), a, b), "")
		var first actor.Group
		first.Spawn(func() { w.fetchATXs(nil, a) })
		<-time.After(time.Second)
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{p}, b))
		first.Join()
		require.Greater(t, len(p.requests()), 20)
		w.requireBanned()
	})
}

func TestFetch_DoesNotWaitForMemoryInVain(t *testing.T) {
	inWorld(t, 4*1500, func(t *testing.T, w *world) {
		w.owner.refersTo(wire.HintATX)
		w.join(1, &store{blobs: map[wire.Hash32][]byte{
			{1}: bytes.Repeat([]byte{2}, 1000), {2}: make([]byte, 1000), {3}: make([]byte, 2000),
		}}, "")
		require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, wire.Hash32{3}), "it never fits")
		require.Equal(t, []contract.FetchOutcome{failed}, w.fetchATXs(nil, wire.Hash32{1}), "nor does its dependency")
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs(nil, wire.Hash32{2}))
	})
}

func TestLists_OfPeers(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		block := wire.BlockID{7}
		p := w.join(1, &store{
			atxs: []wire.ATXID{{1}, {2}}, malicious: []wire.NodeID{{3}}, ballots: []wire.BallotID{{4}},
			certificates: map[wire.BlockID][]byte{block: codec.MustEncode(&wire.Certificate{BlockID: block})},
		}, "")
		require.Equal(t, []peer.ID{p.id}, w.Ranked(5))
		var ids []wire.Hash32
		add := func(piece []wire.Hash32) { ids = append(ids, piece...) }
		require.NoError(t, w.EpochATXs(t.Context(), p.id, 2, add))
		require.NoError(t, w.MaliciousIDs(t.Context(), p.id, add))
		require.Equal(t, []wire.Hash32{{1}, {2}, {3}}, ids)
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
	})
}

func TestFetchBallots_ImportsInOrderAndRetriesTheRest(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		var ids []wire.BallotID
		var hashes []wire.Hash32
		for i := range byte(100) {
			ids, hashes = append(ids, wire.BallotID{200 - i}), append(hashes, wire.Hash32{200 - i})
		}
		honest, forger := w.join(1, valid(hashes[1:]...), ""), w.join(2, having("forged", hashes[1]), "")
		outcomes := w.FetchBallots(t.Context(), hashes, func(hash wire.Hash32) []peer.ID {
			if hash == hashes[1] {
				return []peer.ID{forger.id}
			}
			return []peer.ID{honest.id}
		})()
		require.Equal(t, append([]contract.FetchOutcome{failed}, slices.Repeat([]contract.FetchOutcome{stored}, 99)...),
			outcomes, "no peer has the first")
		require.Equal(t, ids[2:], w.imported)
		require.Equal(t, map[wire.Hash32]string{hashes[1]: honest.id.String()}, w.owner.stored)
		w.requireBanned(forger)
	})
}
