package fetching_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
)

func TestFetchBallots_ImportsInOrderAndRetriesTheRest(t *testing.T) {
	w := start(t, fetching.Config{})
	consensus, queue := w.connect(contract.ConsensusService), bus.Queue{Length: 64, Full: actor.Reject}
	imported := make(chan []wire.BallotID, 1)
	_, err := bus.Serve(t.Context(), consensus, contract.ImportBallots(), queue,
		func(_ context.Context, c contract.BallotChain) (r contract.StoredBallots, _ error) {
			for _, b := range c.Ballots {
				if string(b.Body) == "valid" {
					r.IDs = append(r.IDs, b.ID)
				}
			}
			imported <- r.IDs
			return r, nil
		})
	require.NoError(t, err)
	_, err = bus.Serve(t.Context(), consensus, contract.SyncIn(wire.HintBallot), queue, w.owner.submit)
	require.NoError(t, err)

	var ids []wire.BallotID
	var hashes []wire.Hash32
	holders := make(map[wire.BallotID][]peer.ID)
	for i := range byte(100) {
		id := wire.BallotID{200 - i}
		ids, hashes, holders[id] = append(ids, id), append(hashes, wire.Pad32(id)), []peer.ID{identity(1)}
	}
	honest, forger := w.join(1, valid(hashes[1:]...), false), w.join(2, having("forged", hashes[1]), false)
	holders[ids[1]] = []peer.ID{forger.id}

	require.Equal(t, 1, w.FetchBallots(t.Context(), ids, holders), "no peer has the first")
	require.Equal(t, ids[2:], <-imported)
	require.Equal(t, map[wire.Hash32]string{hashes[1]: honest.id.String()}, w.owner.stored)
	require.Equal(t, []string{honest.id.String()}, w.network.Peers())
}
