package payout

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wallet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// record is a line of the journal. It has one of its fields.
type record struct {
	Version int           `json:"version,omitzero"`
	Signed  *signedRecord `json:"signed,omitzero"`
	Final   *finalRecord  `json:"final,omitzero"`
	// Checked says that all nonces below its own are explained and final.
	Checked *checkedRecord `json:"checked,omitzero"`
	// Accepted is a nonce below which the user has explained all.
	Accepted uint64 `json:"accepted,omitzero,string"`
	// Other is a payment that the user has explained, and that belongs to no batch in the journal.
	Other *otherRecord `json:"other,omitzero"`
	// Ended names a batch that has nothing more to sign or to wait for.
	Ended string `json:"ended,omitzero"`
}

// signedRecord is a transaction for a row.
type signedRecord struct {
	rowKey
	Recipient string `json:"to"`
	// Total is the sum of the recipient's rows in the batch.
	Total    uint64     `json:"total,string"`
	Nonce    uint64     `json:"nonce,string"`
	GasPrice uint64     `json:"gas_price,string"`
	ID       wallet.Hex `json:"id"`
	Raw      []byte     `json:"raw"`
}

// otherRecord is what a payment has in common with a row.
type otherRecord struct {
	Recipient string `json:"to"`
	Amount    uint64 `json:"amount,string"`
}

// finalRecord is the final outcome of a transaction. One that will never be executed has no layer.
type finalRecord struct {
	ID      wallet.Hex   `json:"id"`
	Layer   wire.LayerID `json:"layer,omitzero"`
	Success bool         `json:"success,omitzero"`
	Message string       `json:"message,omitzero"`
}

// checkedRecord has the nonce after a final transaction, and that transaction's layer.
type checkedRecord struct {
	Nonce uint64       `json:"nonce,string"`
	Layer wire.LayerID `json:"layer"`
}

// transaction is a signed transaction with what is known of its outcome.
type transaction struct {
	*signedRecord
	id wire.TransactionID
	// result is nil unless it is executed.
	result  *coins.Result
	isFinal bool
	// isDelivered is set once the node has accepted it from this process.
	isDelivered bool
}

func (t *transaction) succeeded() bool { return t.result != nil && t.result.Success }

func (t *transaction) hasFinallyFailed() bool { return t.isFinal && !t.succeeded() }

// ledger is the state that an account's records add up to.
type ledger struct {
	hrp  string
	byID map[wire.TransactionID]*transaction
	// byRow has each row's transactions, the oldest first.
	byRow map[rowKey][]*transaction
	// open has the transactions that are not final.
	open map[wire.TransactionID]*transaction
	// isUnfinished has an entry for each batch that has begun.
	isUnfinished map[string]bool
	others       []otherRecord
	checked      checkedRecord
	accepted     uint64
	// nextNonce is above all nonces that were signed.
	nextNonce uint64
}

func newLedger(hrp string) *ledger {
	return &ledger{
		hrp: hrp, byID: make(map[wire.TransactionID]*transaction), byRow: make(map[rowKey][]*transaction),
		open: make(map[wire.TransactionID]*transaction), isUnfinished: make(map[string]bool),
	}
}

var errUnknownTransaction = errors.New("the id matches no transaction")

func (l *ledger) apply(r record) (err error) {
	switch {
	case r.Signed != nil:
		t := &transaction{signedRecord: r.Signed, id: wire.NewRawTx(r.Signed.Raw).ID}
		if !slices.Equal(t.ID, t.id[:]) {
			return errUnknownTransaction
		}
		if t.To, err = address.Parse(l.hrp, t.Recipient); err != nil {
			return err
		}
		l.byID[t.id] = t
		l.open[t.id] = t
		l.byRow[t.rowKey] = append(l.byRow[t.rowKey], t)
		l.isUnfinished[t.Batch] = true
		l.nextNonce = max(l.nextNonce, t.Nonce+1)
	case r.Final != nil:
		var id wire.TransactionID
		copy(id[:], r.Final.ID)
		t := l.open[id]
		if t == nil {
			return errUnknownTransaction
		}
		t.result = &coins.Result{Success: r.Final.Success, Message: r.Final.Message, Layer: r.Final.Layer}
		t.isFinal = true
		delete(l.open, id)
	case r.Checked != nil:
		l.checked = *r.Checked
	case r.Other != nil:
		l.others = append(l.others, *r.Other)
	case r.Ended != "":
		l.isUnfinished[r.Ended] = false
	}
	l.accepted = max(l.accepted, r.Accepted)
	return nil
}

// success returns the transaction that has paid a row, which need not be final, or nil.
func (l *ledger) success(row rowKey) *transaction {
	if i := slices.IndexFunc(l.byRow[row], (*transaction).succeeded); i >= 0 {
		return l.byRow[row][i]
	}
	return nil
}

// paidOutside returns the payments that are not part of a batch.
func (l *ledger) paidOutside(batch string) map[otherRecord]bool {
	all := make(map[otherRecord]bool)
	for _, other := range l.others {
		all[other] = true
	}
	for _, t := range l.byID {
		if t.Batch != batch && !t.hasFinallyFailed() {
			all[otherRecord{Recipient: t.Recipient, Amount: t.Amount}] = true
		}
	}
	return all
}

// pending returns the best offer for each nonce from a first one on, in order. It leaves out rows that are paid.
func (l *ledger) pending(from uint64) []*transaction {
	all := slices.DeleteFunc(slices.Collect(maps.Values(l.open)), func(t *transaction) bool {
		return t.Nonce < from || l.success(t.rowKey) != nil
	})
	slices.SortFunc(all, func(a, b *transaction) int {
		return cmp.Or(cmp.Compare(a.Nonce, b.Nonce), cmp.Compare(b.GasPrice, a.GasPrice))
	})
	return slices.CompactFunc(all, func(a, b *transaction) bool { return a.Nonce == b.Nonce })
}
