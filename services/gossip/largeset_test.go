package gossip_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
)

// requireSetIsFetched has one node serve a set from its database, and another fetch it for several ballots.
func requireSetIsFetched(t *testing.T, size int) {
	node, connect := localHost(t), connections(t)
	fetcher := localHost(t, node.Addrs()...)
	run(t, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService), Network: fetcher})
	s, ids := serveTo(t, node.ID(), node, fetcher), settest.IDs(size)
	hash, insert, start := setstream.Hash(ids), s.insert("consensus"), 0
	insert("INSERT INTO activesets (id, epoch, size) VALUES ($1, 9, $2)", hash[:], size)
	for piece := range setstream.Cut(settest.Stream(ids)) {
		insert(`WITH p AS (INSERT INTO pieces VALUES ($3, $4)) INSERT INTO activeset_pieces VALUES ($1, $2, $3)`,
			hash[:], start, piece[0][:], setstream.Bytes(piece))
		start += len(piece)
	}

	consensus := connect(contract.ConsensusService)
	_, err := bus.Serve(t.Context(), consensus, contract.SyncIn(wire.HintActiveSet),
		bus.Queue{Length: 8},
		func(ctx context.Context, o contract.FetchedObject) (validation.Result, error) {
			encoded, err := bus.SubmittedActiveSet(ctx, consensus, &o)
			if err != nil {
				return validation.Result{}, err
			}
			r, err := setstream.Open(encoded)
			if err != nil {
				return validation.Result{}, err
			}
			return validation.Result{Action: validation.Accept}, r.Check(hash)
		})
	require.NoError(t, err)
	require.Eventually(t, func() bool { // hosts connect before they serve
		_, err := s.batch(fetch.ActiveSet)
		return err == nil
	}, patience, tick)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	ballot := func() {
		reply, err := bus.Request(ctx, consensus, contract.Fetch(wire.HintActiveSet),
			contract.FetchRequest{Hashes: []wire.Hash32{hash}})
		assert.NoError(t, err)
		assert.Equal(t, []contract.FetchOutcome{contract.FetchStored}, reply.Outcomes)
	}
	var ballots actor.Group
	for range 200 {
		ballots.Spawn(ballot)
	}
	ballots.Join()
	require.Eventually(t, func() bool { return s.count(fetch.ActiveSet, "answered") == 2 }, patience, tick,
		"the empty request, and one for the set")
}

func TestFetch_SetAboveMaxPayload(t *testing.T) { requireSetIsFetched(t, 50_000) }

func TestFetch_Set_Largest(t *testing.T) {
	needs.Suite(t)
	requireSetIsFetched(t, wire.MaxActiveSet)
}
