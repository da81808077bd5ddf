package payout

import (
	"cmp"
	"math"
	"slices"

	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// State says how far the payment of a row has come.
type State string

// The states of a row. Run ends when no row is Unpaid or Pending.
const (
	// Unpaid rows have no transaction that could still pay them.
	Unpaid State = "unpaid"
	// Pending rows wait for a block, or for its finality.
	Pending State = "pending"
	// Final rows are paid for good, or have nothing to pay.
	Final State = "final"
	// Executed rows are paid, but the node cannot tell whether that is final.
	Executed State = "executed"
	// Unresolved rows seem to have failed, but the node cannot tell whether that is final, or lacks the history. A run
	// with a better node resolves them.
	Unresolved State = "unresolved"
	// Failed rows have failed several times in this run, and were not paid. The next run tries them again.
	Failed State = "failed"
)

// maxSignings is how many nonces a row gets in one run, because each failure can cost a fee.
const maxSignings = 5

// Payment is the outcome of a row.
type Payment struct {
	Row
	State State
	// Transaction is the one that has paid, or else the latest one. It is zero if there is none.
	Transaction wire.TransactionID
	// Layer is 0 unless that transaction is executed, and Message is empty unless it has failed.
	Layer   wire.LayerID
	Message string
}

// Report returns the state of all rows, ordered by their numbers.
func (b *Batch) Report() []Payment {
	all := make([]Payment, len(b.rows.sorted))
	for i, row := range b.rows.sorted {
		p := &all[i]
		p.Row = Row{Number: row.number, To: row.To, Amount: row.Amount}
		p.State = b.stateOf(row.rowKey)
		if tried := b.ledger.byRow[row.rowKey]; len(tried) > 0 {
			t := cmp.Or(b.ledger.success(row.rowKey), tried[len(tried)-1])
			p.Transaction = t.id
			if t.result != nil {
				p.Layer, p.Message = t.result.Layer, t.result.Message
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Payment) int { return cmp.Compare(a.Number, b.Number) })
	return all
}

func (b *Batch) stateOf(row rowKey) State {
	if t := b.ledger.success(row); t != nil || row.Amount == 0 {
		switch {
		case t == nil || t.isFinal:
			return Final
		case t.Nonce < b.chain.passed:
			return Executed
		}
		return Pending
	}
	state := Unpaid
	if b.signings[row] >= maxSignings {
		state = Failed
	}
	for _, t := range b.ledger.byRow[row] {
		switch {
		case t.isFinal:
		case t.Nonce >= b.chain.passed:
			return Pending
		default:
			state = Unresolved
		}
	}
	return state
}

// Preview is what a batch would still do when it was opened.
type Preview struct {
	// Rows is the number of all rows, and Due of those that are not executed yet.
	Rows, Due int
	// Repeats is the number of rows with the same recipient and amount as an earlier one. Each of them is paid.
	Repeats int
	// Lookalikes is the number of due rows with the recipient and the amount of a payment outside of this batch. They
	// may show that this is an earlier batch under a new name.
	Lookalikes int
	// Cost is that of the due rows, if each needs one transaction.
	Cost coins.Cost
	// From is the paying account.
	From    wire.Address
	Balance uint64
	// HasFinality is false if the node cannot tell when a payment is final.
	HasFinality bool
}

// Preview returns what a person should confirm before Run.
func (b *Batch) Preview() Preview { return b.preview }

func (b *Batch) plan() (Preview, error) {
	p := Preview{
		Rows: len(b.rows.sorted), Cost: coins.Cost{GasPrice: b.cfg.GasPrice}, From: b.chain.account.Address,
		Balance: b.chain.account.Balance, HasFinality: b.chain.finality.IsReliable,
	}
	paid := b.ledger.paidOutside(b.cfg.Name)
	for _, row := range b.rows.sorted {
		if row.Repeat > 0 && row.Amount > 0 {
			p.Repeats++
		}
		state := b.stateOf(row.rowKey)
		if isDue := state == Unpaid || state == Pending && b.ledger.success(row.rowKey) == nil; !isDue {
			continue
		}
		tx, err := b.spend(row.rowKey, b.nextNonce()+uint64(p.Due))
		if err != nil {
			return p, err
		}
		if paid[otherRecord{Recipient: address.Text(b.cfg.Node.HRP, row.To), Amount: row.Amount}] {
			p.Lookalikes++
		}
		p.Due++
		p.Cost.Amount += tx.Amount
		p.Cost.Fee += min(tx.Fee, math.MaxUint64-p.Cost.Fee)
	}
	return p, nil
}

func (b *Batch) spend(row rowKey, nonce uint64) (*coins.Transaction, error) {
	payload := vm.Payload{Nonce: nonce, GasPrice: b.cfg.GasPrice}
	return b.cfg.Node.Spend(b.cfg.Key, vm.SpendArgs{To: row.To, Amount: row.Amount}, payload)
}
