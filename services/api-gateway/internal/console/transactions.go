package console

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	v2 "github.com/smeshery/smeshery/services/api-gateway/internal/v2"
)

type transactionView struct {
	*state.Transaction
	State, Kind, From, To string
	// Vault pays the amount instead of From, if it is set.
	Vault  string
	Amount uint64
}

// describeTransaction returns the state, the parties and the amount of a transaction. overtaken means that another
// transaction has used its nonce or a higher one.
func (c *Console) describeTransaction(t *state.Transaction, overtaken bool) transactionView {
	v := transactionView{Transaction: t, Kind: "unknown"}
	switch {
	case t.Result != nil && t.Result.Status == 0: // 0 is success
		v.State = "executed"
	case t.Result != nil:
		v.State = "failed"
	case overtaken:
		v.State = "ineffectual"
	case t.Header != nil:
		v.State = "pending"
	default:
		v.State = "unverified"
	}
	if t.Header != nil {
		v.From = c.Node.Text(t.Header.Principal)
	}
	if kind, contents, err := v2.Contents(c.Node.Text, t.Raw); err == nil {
		v.Kind = words(strings.TrimPrefix(strings.TrimPrefix(strings.ToLower(kind.String()), "transaction_type_"),
			"single_sig_"))
		v.To = cmp.Or(contents.GetSend().GetDestination(), contents.GetDrainVault().GetDestination())
		v.Vault = contents.GetDrainVault().GetVault()
		v.Amount = cmp.Or(contents.GetSend().GetAmount(), contents.GetDrainVault().GetAmount())
	}
	return v
}

// readTransactions reads a page of transactions with their states, from one snapshot of the database.
func (c *Console) readTransactions(
	ctx context.Context, f state.TransactionFilter, p state.Page,
) (out list[transactionView], err error) {
	err = c.Node.Snapshot(ctx, func(q store.Querier) error {
		rows, err := state.ListTransactions(ctx, q, f, p)
		if err != nil {
			return err
		}
		overtaken, err := state.Overtaken(ctx, q, rows)
		out = listOf(uint32(p.Offset), slicesx.Map(rows, func(t *state.Transaction) transactionView {
			return c.describeTransaction(t, overtaken[t.ID])
		}))
		return err
	})
	return out, err
}

type transactionsView struct {
	pager
	Waiting, Executed []transactionView
}

// transactions reads both ends of the list, which starts with those that are not executed.
func (c *Console) transactions(ctx context.Context, r *request) (any, error) {
	first, e1 := c.readTransactions(ctx, state.TransactionFilter{}, state.Page{
		Limit: listRows, Offset: int64(r.offset()),
	})
	last, e2 := c.readTransactions(ctx, state.TransactionFilter{From: new(wire.LayerID)}, newestPage(r.offset()))
	waiting := slices.DeleteFunc(first.Rows, func(t transactionView) bool { return t.Result != nil })
	return transactionsView{
		pagerOf(r.offset(), listRows, last.Next > 0 || len(waiting) == listRows), waiting, last.Rows,
	}, cmp.Or(e1, e2)
}

func (c *Console) transaction(ctx context.Context, r *request) (any, error) {
	found, err := c.readTransactions(ctx, state.TransactionFilter{IDs: [][]byte{r.id("id", len(wire.TransactionID{}))}},
		newestPage(firstPage))
	if err != nil || len(found.Rows) == 0 {
		return nil, cmp.Or(err, unknown("transaction"))
	}
	return found.Rows[0], nil
}
