package consensus_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) importBallots(t testing.TB, ballots ...contract.FetchedBallot) []wire.BallotID {
	t.Helper()
	reply, err := bus.Request(w.requester, w.gossip, contract.ImportBallots(), contract.BallotChain{Ballots: ballots})
	require.NoError(t, err)
	return reply.IDs
}

func fetched(hash wire.Hash32, body []byte) contract.FetchedBallot {
	return contract.FetchedBallot{ID: wire.BallotID(hash.Truncate()), Body: body}
}

// startChain returns a service at the end of a recording, and the first ballots of that.
func startChain(t *testing.T) (w *world, chain []contract.FetchedBallot, ids []wire.BallotID) {
	r := readRecording(t, vectors.Recordings(t)[0])
	w = newWorld(t, r.params)
	w.at(r.layers[len(r.layers)-1].Layer)
	w.start()
	r.feedBase(w)
	for _, l := range r.layers {
		for _, b := range r.ballots[l.Layer] {
			if len(chain) < contract.MaxChainBallots {
				chain, ids = append(chain, fetched(wire.Hash32(b.ID), b.Blob)), append(ids, wire.BallotID(b.ID))
			}
		}
	}
	return w, chain, ids
}

func (w *world) storedBallots() (count int) {
	require.NoError(w.t, w.rows.QueryRow(w.requester, "SELECT count(*) FROM consensus.ballots").Scan(&count))
	return count
}

func TestImportBallots_StoresARecordedChain(t *testing.T) {
	w, chain, ids := startChain(t)
	defer w.stopService()
	require.Empty(t, w.importBallots(t, chain[len(chain)-1]), "its base is missing")
	require.Equal(t, ids, w.importBallots(t, chain...))
	require.Empty(t, w.importBallots(t, chain...), "a repeat")
	require.Equal(t, len(ids), w.storedBallots())
}

// Neither the id nor the signature of a ballot covers its proofs.
func TestImportBallots_StopsAtAWrongProof(t *testing.T) {
	w, chain, ids := startChain(t)
	defer w.stopService()
	altered, half := slices.Clone(chain), len(chain)/2
	var b wire.Ballot
	require.NoError(t, codec.Decode(chain[half].Body, &b))
	b.EligibilityProofs[len(b.EligibilityProofs)-1].Sig[60] ^= 1
	altered[half].Body = codec.MustEncode(&b)

	require.Equal(t, ids[:half], w.importBallots(t, altered...))
	require.Equal(t, half, w.storedBallots())
	require.Equal(t, ids[half:], w.importBallots(t, chain...))
}

func TestImportBallots_LeavesOutAWrongSignature(t *testing.T) {
	w, chain, ids := startChain(t)
	defer w.stopService()
	altered, last := slices.Clone(chain), len(chain)-1
	var b wire.Ballot
	require.NoError(t, codec.Decode(chain[last].Body, &b))
	b.Signature[40] ^= 1
	altered[last].Body = codec.MustEncode(&b)

	require.Equal(t, ids[:last], w.importBallots(t, altered...))
	require.Equal(t, ids[last:], w.importBallots(t, chain...))
}

func TestImportBallots_ReportsEquivocation(t *testing.T) {
	v := newVoter(t)
	defer v.w.stopService()
	first := fetched(v.ballot(func(*wire.Ballot) {}))
	second := fetched(v.ballot(func(b *wire.Ballot) { b.Votes.Abstain, b.OpinionHash = nil, v.unvoted() }))
	garbage := contract.FetchedBallot{ID: second.ID, Body: []byte{1}}
	require.Equal(t, []wire.BallotID{first.ID, second.ID}, v.w.importBallots(t, first, garbage, first, second))
	require.Len(t, v.w.reported, 1)
}
