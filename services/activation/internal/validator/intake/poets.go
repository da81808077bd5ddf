package intake

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// PoetItem is a PoET proof that was fetched by its reference.
type PoetItem struct {
	Ref  wire.PoetProofRef
	Blob []byte
}

// Poets verifies the PoET proofs of local identities on all cores, and stores the valid ones for good (spec 03
// §17.1–17.2). Each item's result is nil if its proof is stored, now or before, or the rule that it broke. The second
// result is an internal error.
func (in *Intake) Poets(ctx context.Context, items []PoetItem) ([]error, error) {
	results, rows, err := in.verifyPoets(ctx, items)
	if err != nil {
		return nil, err
	}
	if err := db.StorePoets(ctx, in.db, rows); err != nil {
		return nil, err
	}
	var valid []wire.PoetProofRef // a peer may have sent some of them before
	for i := range items {
		if results[i] == nil {
			valid = append(valid, items[i].Ref)
		}
	}
	return results, db.ClaimPoets(ctx, in.db, valid)
}

// FetchedPoets is Poets for the proofs of peers, which are kept only if a valid ATX follows.
func (in *Intake) FetchedPoets(ctx context.Context, items []PoetItem) ([]error, error) {
	results, rows, err := in.verifyPoets(ctx, items)
	if err != nil {
		return nil, err
	}
	return results, db.StoreFetchedPoets(ctx, in.db, rows)
}

// verifyPoets returns the result of each item, and the rows of the valid proofs that are not stored yet.
func (in *Intake) verifyPoets(ctx context.Context, items []PoetItem) ([]error, []db.PoetProof, error) {
	stored, err := in.storedPoets(ctx, items)
	if err != nil {
		return nil, nil, err
	}
	results := make([]error, len(items))
	newProofs := make([]*wire.PoetProofMessage, len(items))
	start := time.Now()
	const pieceSize = 1
	err = parallel.Spread(ctx, len(items), pieceSize, func(i, _ int) {
		began := time.Now()
		_, known := stored[items[i].Ref]
		msg, isNew, err := poet.ValidateFetched(items[i].Ref, items[i].Blob, known)
		results[i] = err
		if isNew {
			newProofs[i] = msg
		}
		if !known {
			in.metrics.Verified(metrics.Poet, 1, time.Since(began))
		}
	})
	if err != nil {
		return nil, nil, fmt.Errorf("verify PoET proofs: %w", err)
	}
	in.metrics.Waited(metrics.Poet, time.Since(start))
	var rows []db.PoetProof
	for i, msg := range newProofs {
		if msg == nil {
			continue
		}
		if _, twice := stored[items[i].Ref]; twice {
			continue
		}
		stored[items[i].Ref] = struct{}{}
		rows = append(rows, db.PoetProof{
			Ref: items[i].Ref, Leaves: msg.LeafCount, Statement: msg.Statement,
			ServiceID: msg.PoetServiceID, RoundID: []byte(msg.RoundID), Bytes: items[i].Blob,
		})
	}
	return results, rows, nil
}

func (in *Intake) storedPoets(ctx context.Context, items []PoetItem) (map[wire.PoetProofRef]struct{}, error) {
	refs := make([]wire.PoetProofRef, len(items))
	for i := range items {
		refs[i] = items[i].Ref
	}
	stored := make(map[wire.PoetProofRef]struct{}, len(items))
	l := db.NewLoader()
	l.PoetRefs(refs, func(ref wire.PoetProofRef) { stored[ref] = struct{}{} })
	_, err := l.Run(ctx, in.db)
	return stored, err
}
