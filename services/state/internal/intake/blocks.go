package intake

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state/internal/db"
)

// ReasonMissing is the rule of a block that refers to objects which must be fetched
// first.
const ReasonMissing = "missing"

// Blocks validates and stores blocks.
type Blocks struct {
	DB   *store.DB
	Pool Pool
	// Genesis is the last layer without blocks.
	Genesis wire.LayerID
	// Stored is called after blocks have been stored.
	Stored func()
}

// Validate validates blocks that were requested by their ids (spec 06 §10.7), and sets their bodies.
// Accepted blocks are stored when it returns.
func (b *Blocks) Validate(ctx context.Context, blocks []db.Block) (results []validation.Result, err error) {
	results = make([]validation.Result, len(blocks))
	var bodies []*wire.Block
	for i := range blocks {
		if results[i], err = b.read(&blocks[i]); err != nil {
			return nil, err
		}
		if results[i].Action == validation.Accept {
			bodies = append(bodies, blocks[i].Body)
		}
	}
	stored, err := b.storedReferences(ctx, bodies)
	if err != nil {
		return nil, err
	}
	var accepted []db.Block
	for i := range blocks {
		if results[i].Action == validation.Accept {
			results[i] = stored.check(blocks[i].Body)
		}
		if results[i].Action == validation.Accept {
			accepted = append(accepted, blocks[i])
		}
	}
	return results, b.store(ctx, accepted)
}

// read applies the rules that need no other objects.
func (b *Blocks) read(row *db.Block) (_ validation.Result, err error) {
	row.Body, err = block.Read(row.Blob, row.ID, b.Genesis)
	var rule *block.RuleError
	switch {
	case err == nil:
		return validation.Result{Action: validation.Accept}, nil
	case !errors.As(err, &rule):
		return validation.Result{}, err
	case rule.Rule == block.RuleDuplicateTx:
		return validation.Of(validation.Ignore, rule)
	}
	return validation.Of(validation.Reject, rule)
}

// store writes blocks, and notifies the mempool of the transactions in the new ones.
func (b *Blocks) store(ctx context.Context, blocks []db.Block) error {
	if len(blocks) == 0 {
		return nil
	}
	var fresh []db.Block
	err := store.RetryTx(ctx, b.DB, func(tx pgx.Tx) (err error) {
		fresh, err = db.StoreBlocksTx(ctx, tx, blocks...)
		return err
	})
	if err != nil {
		return err
	}
	for _, row := range fresh {
		b.Pool.Link(row.Body.LayerIndex, row.Body.TxIDs)
	}
	b.Stored()
	return nil
}

// references has the stored objects among those that blocks refer to, with the weights of ATXs.
type references map[validation.Missing]uint64

// storedReferences looks up the ATXs and transactions that blocks refer to.
func (b *Blocks) storedReferences(ctx context.Context, blocks []*wire.Block) (references, error) {
	atxs, txs := db.References(blocks)
	found, err := activation.ATXsByID(ctx, b.DB, atxs)
	if err != nil {
		return nil, err
	}
	known, err := db.KnownTransactions(ctx, b.DB, txs)
	if err != nil {
		return nil, err
	}
	stored := make(references, len(found)+len(known))
	for i := range found {
		stored[validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32(found[i].ID)}] = found[i].Weight
	}
	for id := range known {
		stored[validation.Missing{Hint: wire.HintTX, Hash: wire.Hash32(id)}] = 0
	}
	return stored, nil
}

// check accepts a block if all objects that it refers to are stored.
func (stored references) check(b *wire.Block) validation.Result {
	weightless := func(id wire.ATXID) bool {
		return stored[validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32(id)}] == 0
	}
	if err := block.CheckWeights(b.Rewards, weightless); err != nil {
		return validation.Result{Action: validation.Reject, Rule: string(block.RuleZeroWeight), Detail: err.Error()}
	}
	var missing []validation.Missing
	require := func(hint wire.Hint, hash wire.Hash32) {
		m := validation.Missing{Hint: hint, Hash: hash}
		if _, ok := stored[m]; !ok {
			missing = append(missing, m)
		}
	}
	for i := range b.Rewards {
		require(wire.HintATX, wire.Hash32(b.Rewards[i].AtxID))
	}
	for _, id := range b.TxIDs {
		require(wire.HintTX, wire.Hash32(id))
	}
	if len(missing) == 0 {
		return validation.Result{Action: validation.Accept}
	}
	return validation.Result{
		Action: validation.Ignore, Rule: ReasonMissing,
		Missing: missing, Detail: fmt.Sprintf("%d ATXs and transactions", len(missing)),
	}
}
