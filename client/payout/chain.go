package payout

import (
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chainView is what the node has last said about the account.
type chainView struct {
	finality coins.Finality
	account  coins.Account
	// history has the executed transactions from the layer since on. That layer has the last transaction that the node
	// calls final, so each reading overlaps the one before, and shows whether the node lacks anything in between.
	history []coins.Executed
	since   wire.LayerID
	// used is above all executed nonces, and passed above those that the node calls final or has no history of.
	used, passed uint64
}

// knownFrom returns the nonce from which on the history is complete.
func (c *chainView) knownFrom() uint64 {
	switch {
	case len(c.history) == 0:
		return c.used
	case !c.history[0].IsPayment && c.since == 0: // the spawn
		return 0
	}
	return c.history[0].Nonce
}

// refresh reads the account's transactions, and notes the outcomes that have become final.
func (b *Batch) refresh(ctx context.Context, firstNonce *uint64) error {
	if err := b.readChain(ctx); err != nil {
		return err
	}
	if unexplained := b.unexplained(); unexplained != nil {
		if firstNonce == nil {
			return unexplained
		}
		if err := b.accept(unexplained, *firstNonce); err != nil {
			return err
		}
	}
	if b.chain.account.Nonce > b.nextNonce() {
		return ErrForeignPending
	}
	return b.settle(ctx)
}

func (b *Batch) nextNonce() uint64 { return max(b.chain.used, b.ledger.nextNonce) }

func (b *Batch) readChain(ctx context.Context) (err error) {
	now, node := b.chain, b.cfg.Node
	if now.finality, err = node.Finality(ctx); err != nil {
		return err
	}
	if now.account, err = node.Account(ctx, coins.AddressOf(b.cfg.Key)); err != nil {
		return err
	}
	if !now.account.Spawned {
		return coins.ErrNotSpawned
	}
	if now.history, err = node.History(ctx, now.account.Address, now.since); err != nil {
		return err
	}
	for _, t := range b.ledger.open {
		if t.result != nil && t.result.Layer >= now.since {
			t.result = nil // it may have been reverted
		}
	}
	now.used = now.account.Executed
	for _, executed := range now.history {
		now.used = max(now.used, executed.Nonce+1)
		if t := b.ledger.open[executed.ID]; t != nil {
			t.result = &executed.Result
		}
	}
	b.chain = now
	return nil
}

// unexplained returns the used nonces that the journal knows nothing about, or nil.
func (b *Batch) unexplained() *UnexplainedError {
	explained := max(b.ledger.checked.Nonce, b.ledger.accepted, b.chain.passed)
	out := &UnexplainedError{UnknownFrom: explained, UnknownTo: b.chain.knownFrom(), Next: b.chain.used}
	for _, executed := range b.chain.history {
		if executed.IsPayment && executed.Nonce >= explained && b.ledger.byID[executed.ID] == nil {
			out.Transactions = append(out.Transactions, executed)
		}
	}
	if len(out.Transactions) == 0 && out.UnknownFrom >= out.UnknownTo {
		return nil
	}
	return out
}

// accept notes the unexplained transactions from a nonce on as those of the rows that they match.
func (b *Batch) accept(unexplained *UnexplainedError, first uint64) error {
	if first > unexplained.Next {
		return fmt.Errorf("%w: the account's next nonce is only %d", ErrFirstNonce, unexplained.Next)
	}
	if unexplained.UnknownFrom < unexplained.UnknownTo && first < unexplained.UnknownTo {
		return fmt.Errorf("%w: the node has no history before nonce %d; use a node with the full history",
			ErrFirstNonce, unexplained.UnknownTo)
	}
	for _, executed := range unexplained.Transactions {
		if err := b.acceptTransaction(executed, first); err != nil {
			return err
		}
	}
	return b.note(record{Accepted: unexplained.Next})
}

func (b *Batch) acceptTransaction(executed coins.Executed, first uint64) error {
	recipient := address.Text(b.cfg.Node.HRP, executed.To)
	if _, isRecipient := b.rows.totals[executed.To]; executed.Nonce < first || !isRecipient {
		return b.note(record{Other: &otherRecord{Recipient: recipient, Amount: executed.Amount}})
	}
	row := rowKey{Batch: b.cfg.Name, To: executed.To, Amount: executed.Amount}
	for b.ledger.success(row) != nil {
		row.Repeat++
	}
	if !b.rows.keys[row] {
		return fmt.Errorf("%w: nonce %d sends %s to %s, whose unpaid rows have no such amount",
			ErrFirstNonce, executed.Nonce, rewards.Coins(executed.Amount), recipient)
	}
	t, err := b.noteSigned(row, executed.Nonce, executed.GasPrice, executed.Raw)
	if err != nil {
		return err
	}
	t.result = &executed.Result
	return nil
}

// settle notes the outcomes up to the account's last final transaction. Nonces never go back, so a transaction below
// it that has no result will never have one.
func (b *Batch) settle(ctx context.Context) error {
	c := &b.chain
	last := checkedRecord{Nonce: c.knownFrom(), Layer: c.since}
	for _, executed := range slices.Backward(c.history) {
		if executed.Layer <= c.finality.Layer {
			last = checkedRecord{Nonce: executed.Nonce + 1, Layer: executed.Layer}
			break
		}
	}
	if c.finality.IsReliable {
		if err := b.settleBelow(ctx, last); err != nil {
			return err
		}
	}
	c.passed = max(c.passed, last.Nonce)
	c.since = last.Layer
	return nil
}

func (b *Batch) settleBelow(ctx context.Context, last checkedRecord) error {
	for _, t := range b.ledger.open {
		if t.Nonce >= last.Nonce {
			continue
		}
		if err := b.settleTransaction(ctx, t); err != nil {
			return err
		}
	}
	if last.Nonce > b.ledger.checked.Nonce && last.Layer > b.ledger.checked.Layer {
		return b.note(record{Checked: &last})
	}
	return nil
}

func (b *Batch) settleTransaction(ctx context.Context, t *transaction) (err error) {
	if t.result == nil || t.result.Layer < b.chain.since { // the latter is from an earlier reading
		if t.result, err = b.cfg.Node.ResultOf(ctx, t.id); err != nil {
			return err
		}
	}
	final := &finalRecord{ID: t.ID, Message: "another transaction has used its nonce or a higher one"}
	switch {
	case t.result == nil && t.Nonce < b.chain.knownFrom():
		return nil // it may have been executed before the node's history begins
	case t.result == nil:
	case t.result.Layer > b.chain.finality.Layer:
		return nil
	default:
		final = &finalRecord{ID: t.ID, Layer: t.result.Layer, Success: t.result.Success, Message: t.result.Message}
	}
	return b.note(record{Final: final})
}
