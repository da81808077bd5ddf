package console

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// exportTransactions writes the balance with which an account begins, and all its executed transactions in the order
// of their execution. The sum of the column change_smh and of its rewards is its balance.
func (c *Console) exportTransactions(r *request, s *sheet) error {
	ctx := r.Context()
	account := r.address("account", c.Node)
	if r.parseErr != nil {
		return r.parseErr
	}
	own := c.Node.Text(*account)
	s.name = "transactions-" + own
	s.header = []string{
		"time", "layer", "id", "kind", "state", "from", "to", "amount_smh", "fee_smh", "message",
		"direction", "change_smh",
	}
	opening, err := c.openingRows(ctx, *account)
	if err != nil {
		return err
	}
	last := state.Transaction{Result: new(wire.TransactionResult)} // each page begins after it
	var pending []state.Transaction                                // of a layer that may go on in the next page
	for isLastPage := false; !isLastPage; opening = nil {
		var complete []state.Transaction
		err := c.Node.Snapshot(ctx, func(q store.Querier) error {
			page, err := state.ResultsPage(ctx, q, account, last.Result.Layer, state.Latest, last.ID, exportRows)
			if err != nil {
				return err
			}
			complete = slices.Concat(pending, page)
			if isLastPage = len(page) < exportRows; !isLastPage {
				last = page[len(page)-1]
				i := slices.IndexFunc(complete, func(t state.Transaction) bool {
					return t.Result.Layer == last.Result.Layer
				})
				complete, pending = complete[:i], slices.Clone(complete[i:])
			}
			return sortByExecution(ctx, q, complete)
		})
		if err != nil {
			return err
		}
		rows := slicesx.Map(complete, func(t *state.Transaction) []string { return c.transactionRow(t, own) })
		if err := s.write(append(opening, rows...)); err != nil {
			return err
		}
	}
	return nil
}

// openingRows has a row if an account has a balance from the genesis, or from the checkpoint at which the node began.
func (c *Console) openingRows(ctx context.Context, account wire.Address) (rows [][]string, _ error) {
	err := c.Node.Snapshot(ctx, func(q store.Querier) error {
		start, err := state.FirstApplied(ctx, q)
		if err != nil {
			return err
		}
		found, err := state.AccountsAt(ctx, q, []wire.Address{account}, start)
		if len(found) > 0 && found[0].Balance > 0 {
			balance := decimal(found[0].Balance)
			rows = [][]string{cells(c.startOf(start), start, "", "opening balance", "executed", "",
				c.Node.Text(account), balance, 0, "", "in", balance)}
		}
		return err
	})
	return rows, err
}

// sortByExecution orders the transactions of each layer as its block does. They are sorted by layer already.
func sortByExecution(ctx context.Context, q store.Querier, rows []state.Transaction) error {
	positions := make(map[wire.TransactionID]int)
	layerOf := make(map[wire.TransactionID]wire.LayerID)
	var blocks []wire.BlockID
	for i := range rows {
		layerOf[rows[i].ID] = rows[i].Result.Layer
		if i > 0 && rows[i].Result.Layer == rows[i-1].Result.Layer {
			blocks = append(blocks, rows[i].Result.Block)
		}
	}
	const blocksInQuery = 50
	for some := range slices.Chunk(slices.Compact(blocks), blocksInQuery) {
		bodies, err := state.BlockBodies(ctx, q, some)
		if err != nil {
			return err
		}
		if err := addPositions(positions, bodies, layerOf); err != nil {
			return err
		}
	}
	slices.SortStableFunc(rows, func(a, b state.Transaction) int {
		return cmp.Or(cmp.Compare(a.Result.Layer, b.Result.Layer), positions[a.ID]-positions[b.ID])
	})
	return nil
}

// addPositions adds where some blocks have the transactions that were executed in their layers.
func addPositions(
	positions map[wire.TransactionID]int, bodies map[wire.BlockID][]byte, layerOf map[wire.TransactionID]wire.LayerID,
) error {
	for _, body := range bodies {
		var block wire.Block
		if err := codec.Decode(body, &block); err != nil {
			return fmt.Errorf("decode block: %w", err)
		}
		for position, id := range slices.Backward(block.TxIDs) {
			if layerOf[id] == block.LayerIndex {
				positions[id] = position
			}
		}
	}
	return nil
}

// transactionRow describes what an executed transaction has done to an account.
func (c *Console) transactionRow(t *state.Transaction, account string) []string {
	const overtaken = false // the transaction was executed, so no other has used its nonce
	v := c.describeTransaction(t, overtaken)
	var fee, received, spent uint64
	if v.From == account {
		fee = t.Result.Fee
	}
	isPayer, isPayee := cmp.Or(v.Vault, v.From) == account, v.To == account
	if t.Result.Status == 0 && isPayer { // 0 is success
		spent = v.Amount
	}
	if t.Result.Status == 0 && isPayee {
		received = v.Amount
	}
	direction := "out"
	switch {
	case isPayer && isPayee:
		direction = "self"
	case isPayee, !isPayer && v.From != account:
		direction = "in"
	}
	change := decimal(received - min(received, spent+fee))
	if spent+fee > received {
		change = "-" + decimal(spent+fee-received)
	}
	row := cells(c.startOf(t.Result.Layer), t.Result.Layer, hexOf(t.ID), v.Kind, v.State, v.From, v.To,
		decimal(v.Amount), decimal(fee), t.Result.Message, direction)
	return append(row, change) // a negative number is no formula
}
