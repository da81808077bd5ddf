package consensustest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mesh"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// dice generates values from few, so that rows collide.
type dice struct{ *rand.Rand }

func (d dice) layer() wire.LayerID { return wire.LayerID(1 + d.IntN(5)) }
func (d dice) epoch() wire.EpochID { return wire.EpochID(1 + d.IntN(4)) }
func (d dice) small() byte         { return byte(1 + d.IntN(3)) }
func (d dice) flip() bool          { return d.IntN(2) == 0 }
func (d dice) block() wire.BlockID { return wire.BlockID{d.small()} }

func (d dice) ballot() db.Ballot {
	b := &wire.Ballot{SmesherID: wire.NodeID{d.small()}}
	b.Layer, b.AtxID, b.OpinionHash = d.layer(), atxOf(b.SmesherID[0]), wire.Hash32{d.small()}
	if d.flip() {
		b.EpochData = &wire.EpochData{ActiveSetHash: wire.Hash32{d.small()}, EligibilityCount: 1}
	}
	return db.Ballot{ID: b.ID(), Decoded: b, Blob: codec.MustEncode(b)}
}

func (d dice) proof() *wire.MalfeasanceProof {
	m := wire.BallotProofMsg{SmesherID: wire.NodeID{d.small()}}
	return &wire.MalfeasanceProof{
		Layer: d.layer(), Type: wire.MultipleBallots, Data: &wire.BallotProof{Messages: [2]wire.BallotProofMsg{m, m}},
	}
}

// atxOf returns ids of which some agree in the bytes that the index has.
func atxOf(n byte) wire.ATXID { return wire.ATXID{0: n / 2, 31: n} }

// write makes one random change.
func (d dice) write(ctx context.Context, q db.Queries) error {
	layer, epoch, n := d.layer(), d.epoch(), d.small()
	set := wire.EpochActiveSet{Epoch: epoch, Set: []wire.ATXID{{n}}}
	steps := []mesh.Step{{Layer: layer, Opinion: wire.Hash32{n}, Validity: []mesh.BlockValidity{
		{ID: d.block(), Valid: d.flip()},
	}}}
	writes := []func() error{
		func() error { return q.InsertBallots(ctx, []db.Ballot{d.ballot(), d.ballot(), d.ballot()}) },
		func() error { return q.MergeDigests(ctx, layer, d.layer()) },
		func() error { return q.InsertEquivocation(ctx, d.proof()) },
		func() error {
			row := db.Proposal{ID: wire.ProposalID{n}, Layer: layer, Blob: []byte{n}}
			return q.InsertProposals(ctx, row, row)
		},
		func() error { return q.DeleteProposals(ctx, layer) },
		func() error { return q.SetCoin(ctx, layer, d.flip()) },
		func() error { return q.SetProcessed(ctx, layer, d.layer()) },
		func() error { return q.SetHashes(ctx, steps...) },
		func() error { return q.SetTrustedHistory(ctx, &tortoise.History{Last: layer, Before: wire.Hash32{n}}) },
		func() error { return q.SetFinality(ctx, db.Finality{Final: layer, Voters: []byte{n}}) },
		func() error {
			return q.SetFinality(ctx, db.Finality{Final: layer, SilentSince: layer, SilentShare: 0.5})
		},
		func() error { return q.Rewind(ctx, layer, d.layer(), epoch) },
		func() error { return q.ClearHashes(ctx, layer) },
		func() error { return q.SetValidity(ctx, steps) },
		func() error { return q.InsertExecuting(ctx, layer) },
		func() error { return q.DeleteExecuting(ctx, layer) },
		func() error { return q.InsertOutput(ctx, layer, &block.Row{Block: d.block(), Valid: d.flip()}) },
		func() error {
			return q.SaveCertificate(ctx, &block.Save{
				Layer: layer, Certificate: wire.Certificate{BlockID: d.block()},
				Valid: []wire.BlockID{d.block()}, Invalid: []wire.BlockID{d.block()},
			})
		},
		func() error { return q.PruneCertificates(ctx, layer) },
		func() error { return q.InsertBeacon(ctx, epoch, wire.Beacon{n}, d.flip()) },
		func() error {
			stored := db.ActiveSet{ID: set.Hash(), Epoch: epoch, Size: len(set.Set)}
			return q.InsertActiveSet(ctx, stored, []string{"", "peer"}[d.IntN(2)], settest.Stream(set.Set))
		},
		func() error {
			_, err := q.RetainActiveSets(ctx, []wire.Hash32{set.Hash()}, epoch)
			return err
		},
		func() error {
			return q.InsertPreparedSet(ctx, &db.PreparedSet{Epoch: epoch, Hash: set.Hash(), Weight: 1})
		},
		func() error {
			return q.InsertSchedules(ctx, epoch, []db.Schedule{
				{Node: wire.NodeID{n}, Beacon: wire.Beacon{d.small()}, Proofs: []wire.VrfSignature{{n}}},
			})
		},
		func() error {
			name := fmt.Sprint(d.IntN(9))
			return q.InsertDocument(ctx, &db.Document{Name: name, Epoch: epoch, ActiveSet: new(set.Hash())})
		},
		func() error { return q.DeleteDocuments(ctx, epoch) },
		func() error { return q.PruneEpochs(ctx, epoch) },
		func() error { return q.PruneSchedules(ctx, epoch, 0) },
	}
	return writes[d.IntN(len(writes))]()
}

// reading collects the results of queries.
type reading struct {
	t       *testing.T
	results []any
}

func (r *reading) add(result any, err error) {
	require.NoError(r.t, err)
	if v := reflect.ValueOf(result); v.Kind() == reflect.Slice && v.Len() == 0 {
		result = nil
	}
	r.results = append(r.results, result)
}

// read runs all queries that return something, those whose rows have no order for one row at a time.
func (d dice) read(t *testing.T, q db.Queries) []any {
	ctx, r := t.Context(), &reading{t: t}
	from, to, epoch, n := d.layer(), d.layer(), d.epoch(), d.small()
	r.add(q.Claim(ctx, db.History{Genesis: wire.Hash20{n}}))
	slots, err := q.BallotsOfSlots(ctx, []db.Ballot{d.ballot()})
	r.add(slicesx.Map(slots, func(b **wire.Ballot) wire.ATXID { return (*b).AtxID }), err)
	r.add(q.Equivocations(ctx))
	r.add(db.NewDigestReader(q).Layer(ctx, from))
	r.add(q.Proposals(ctx, from))
	r.add(q.Declarations(ctx, from, to))
	r.add(q.ReferenceBallots(ctx, []wire.ATXID{atxOf(n), atxOf(n + 1)}, from, to))
	r.add(q.References(ctx, []wire.ATXID{atxOf(n), atxOf(d.small())}, from, to))
	r.add(q.LastBallotLayer(ctx))
	r.add(q.LastBallots(ctx, []db.Owner{{Node: wire.NodeID{n}, Atx: atxOf(n)}}, from, to))
	signed, err := q.SignedBallots(ctx, []wire.ATXID{atxOf(n)})
	r.add(slicesx.Map(signed, func(b **wire.Ballot) wire.LayerID { return (*b).Layer }), err)
	r.add(q.MarkBuilt(ctx, from, []wire.NodeID{{d.small()}}))
	r.add(q.LayersFrom(ctx, from))
	r.add(q.AggregatedHash(ctx, from))
	r.add(q.LastFollowed(ctx))
	r.add(q.LastSettled(ctx))
	r.add(q.Finality(ctx))
	r.add(q.TrustedHistory(ctx, from))
	r.add(q.LastProcessed(ctx))
	validity, err := q.ValidityFrom(ctx, from)
	slices.SortFunc(validity, func(a, b db.Validity) int { return wire.Compare20(a.Block, b.Block) })
	r.add(validity, err)
	r.add(q.Executing(ctx))
	r.add(q.Certificates(ctx, from))
	r.add(q.OutputsFrom(ctx, from))
	r.add(q.ValidOutputs(ctx, from, to))
	r.add(q.Beacons(ctx))
	set := wire.HashATXList([]wire.ATXID{{n}})
	r.add(q.ActiveSet(ctx, set))
	pieces, err := q.Pieces(ctx, set)
	r.add(pieces, err)
	for _, piece := range pieces {
		r.add(q.PieceIDs(ctx, set, piece))
	}
	r.add(q.PreparedSet(ctx, epoch))
	r.add(q.Schedules(ctx, epoch, []wire.NodeID{{n}}))
	r.add(q.Documents(ctx, epoch))
	r.add(q.BootstrapSet(ctx, epoch))
	return r.results
}

// The simulation is worth only as much as its tables behave like a node's tables.
func TestTables_MatchPostgres(t *testing.T) {
	both := []db.Queries{db.Postgres(storetest.DB(t, db.Schema()), nil, nil), NewTables()}
	for step := range uint64(200) {
		var results [2][]any
		for i, q := range both {
			d := dice{rand.New(rand.NewPCG(step, 0))}
			require.NoError(t, d.write(t.Context(), q))
			require.NoError(t, d.write(t.Context(), q))
			results[i] = d.read(t, q)
		}
		for i := range results[0] {
			require.Equal(t, results[0][i], results[1][i], "step %d, query %d", step, i)
		}
	}
}
