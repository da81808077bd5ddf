package console

import (
	"cmp"
	"context"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// listRows is the length of the explorer's lists.
const listRows = 20

// firstPage is the offset of a list's first page.
const firstPage = 0

// list is a page of rows.
type list[T any] struct {
	pager
	Rows []T
}

// listOf takes the rows of a query whose limit was listRows+1.
func listOf[T any](offset uint32, rows []T) list[T] {
	return list[T]{pagerOf(offset, listRows, len(rows) > listRows), rows[:min(len(rows), listRows)]}
}

// newestPage selects the rows for listOf.
func newestPage(offset uint32) state.Page {
	return state.Page{Limit: listRows + 1, Offset: int64(offset), Descending: true}
}

type walletView struct {
	pager
	Coinbases []*pb.Coinbase
	// Account is the first of them; nil without one.
	Account *accountView
}

func (c *Console) wallet(ctx context.Context, r *request) (any, error) {
	all, err := c.Monitor.Coinbases(ctx, r.snapshot, r.offset())
	if err != nil || len(all.Coinbases) == 0 {
		return walletView{}, err
	}
	first, err := c.Node.Address(all.Coinbases[0].Address)
	if err != nil {
		return nil, err
	}
	account, err := c.readAccount(ctx, first, firstPage)
	return walletView{
		pagerOf(r.offset(), monitor.PageSize, r.offset()+monitor.PageSize < all.Total), all.Coinbases, account,
	}, err
}

func (c *Console) accounts(ctx context.Context, r *request) (any, error) {
	var rows []wire.Account
	err := c.Node.Snapshot(ctx, func(q store.Querier) (err error) {
		rows, err = state.ListAccounts(ctx, q, state.Page{Limit: listRows + 1, Offset: int64(r.offset())})
		return err
	})
	return listOf(r.offset(), rows), err
}

// history has a page of rewards and one of transactions.
type history struct {
	pager
	Rewards      []wire.Reward
	Transactions []transactionView
}

func (c *Console) readHistory(
	ctx context.Context, paid state.RewardFilter, sent state.TransactionFilter, offset uint32,
) (history, error) {
	rows, e1 := state.ListRewards(ctx, c.Node.DB, paid, newestPage(offset))
	transactions, e2 := c.readTransactions(ctx, sent, newestPage(offset))
	return history{
		pagerOf(offset, listRows, len(rows) > listRows || transactions.Next > 0),
		listOf(offset, rows).Rows, transactions.Rows,
	}, cmp.Or(e1, e2)
}

type accountView struct {
	history
	wire.Account
	Known bool
}

func (c *Console) account(ctx context.Context, r *request) (any, error) {
	return c.readAccount(ctx, *r.address("id", c.Node), r.offset())
}

// readAccount reads an account with a page of its history. The first page begins with its pending transactions.
func (c *Console) readAccount(ctx context.Context, a wire.Address, offset uint32) (*accountView, error) {
	found, accountErr := state.AccountsAt(ctx, c.Node.DB, []wire.Address{a}, state.Latest)
	past, historyErr := c.readHistory(ctx, state.RewardFilter{Layers: state.Everything(), Coinbase: a[:]},
		state.TransactionFilter{Address: &a}, offset)
	view := &accountView{history: past, Account: wire.Account{Address: a}, Known: len(found) > 0}
	if view.Known {
		view.Account = found[0]
	}
	if err := cmp.Or(accountErr, historyErr); err != nil || offset > 0 {
		return view, err
	}
	ids, err := state.PendingOf(ctx, c.Node.DB, a, view.NextNonce, listRows)
	if err != nil || len(ids) == 0 {
		return view, err
	}
	pending, err := c.readTransactions(ctx, state.TransactionFilter{IDs: ids}, newestPage(firstPage))
	view.Transactions = append(pending.Rows, view.Transactions...)
	return view, err
}
