package fetching

import (
	"context"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// FetchBallots fetches ballots that are ordered by layer, first from their holders, and returns how many
// were not stored.
//
// Each ballot builds on one of an earlier layer, so that with Fetch every layer waits for the commit of
// the one before. Here consensus gets many layers at once. Only the ballots that it leaves out are left to
// Fetch, which asks other peers, fetches dependencies and disconnects those who send invalid objects.
func (f *Fetcher) FetchBallots(
	ctx context.Context, ids []wire.BallotID, holders map[wire.BallotID][]peer.ID,
) (failed int) {
	for part := range slices.Chunk(ids, contract.MaxChainBallots) {
		for _, id := range part {
			f.peers.hold(wire.Pad32(id), holders[id]...)
		}
		stored := f.importChain(ctx, part)
		rest := slices.DeleteFunc(slices.Clone(part), func(id wire.BallotID) bool { return stored[id] })
		hashes := store.Column(rest, func(id *wire.BallotID) wire.Hash32 { return wire.Pad32(*id) })
		for _, outcome := range f.fetch(ctx, wire.HintBallot, hashes, nil, 0) {
			if outcome != contract.FetchStored {
				failed++
			}
		}
	}
	return failed
}

// importChain returns the ballots that consensus stored after one request for each.
func (f *Fetcher) importChain(ctx context.Context, ids []wire.BallotID) map[wire.BallotID]bool {
	bodies, size := f.downloadChain(ctx, ids)
	defer f.memory.Release(size)
	var chain contract.BallotChain
	room := contract.MaxChainBytes
	for _, id := range ids {
		if body, ok := bodies[wire.Pad32(id)]; ok && len(body) <= room {
			room -= len(body)
			chain.Ballots = append(chain.Ballots, contract.FetchedBallot{ID: id, Body: body})
		}
	}
	ctx, cancel := context.WithTimeout(ctx, validationTimeout)
	defer cancel()
	reply, err := bus.Request(ctx, f.deps.Bus, contract.ImportBallots(), chain)
	if err != nil {
		f.deps.Log.Debug("importing ballots failed; submitting them one by one", telemetry.KeyErr, err)
	}
	stored := make(map[wire.BallotID]bool, len(reply.IDs))
	for _, id := range reply.IDs {
		stored[id] = true
		f.deps.Finished(wire.HintBallot, contract.FetchStored)
	}
	return stored
}

// downloadChain asks one peer for each ballot. size stays acquired from f.memory.
func (f *Fetcher) downloadChain(ctx context.Context, ids []wire.BallotID) (bodies map[wire.Hash32][]byte, size int64) {
	queue := fetch.NewQueue(f.cfg.Queue)
	for _, id := range ids {
		queue.Add(wire.Pad32(id), wire.HintBallot)
	}
	f.peers.refresh()
	batches, _ := queue.Flush(func(hash wire.Hash32) (peer.ID, bool) {
		return f.peers.target(hash, func(peer.ID) bool { return true })
	})
	bodies = make(map[wire.Hash32][]byte, len(ids))
	var requests actor.Group
	var lock sync.Mutex
	for i := range batches {
		requests.Spawn(func() {
			items, acquired, _ := f.askBatch(ctx, &batches[i]) // Fetch retries
			lock.Lock()
			defer lock.Unlock()
			size += acquired
			for _, d := range queue.Receive(&batches[i], items, noneStored).Deliver {
				bodies[d.Hash] = d.Data
			}
		})
	}
	requests.Join()
	return bodies, size
}
