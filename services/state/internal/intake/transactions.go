package intake

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/services/state/internal/db"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

// Origin is the source of a transaction.
type Origin uint8

const (
	// Gossip: a peer published it (spec 07 §14.1).
	Gossip Origin = iota
	// Fetched: requested by its hash, because a proposal or a block lists it (spec 07 §14.3).
	Fetched
	// Submitted: a local client submitted it (spec 07 §14.2).
	Submitted
)

// Incoming is a transaction to validate.
type Incoming struct {
	Raw []byte
	// Expected is the requested id; zero if the transaction was not requested.
	Expected wire.TransactionID
	// Source decides the rules.
	Source mempool.Source
}

// Transactions validates and stores transactions.
type Transactions struct {
	DB     *store.DB
	Ledger *ledger.Ledger
	Pool   Pool
	Now    func() time.Time
	// Events returns an event of the API's streams.
	Events func(id string, body events.Body) (contract.Outgoing, error)
	// Notify is called after messages were added to the outbox.
	Notify func()
	Strict strict.Rules
	// Sweeper is told of each transaction that is stored.
	Sweeper *Sweeper
	// Fence keeps a former leader from storing a transaction that the mempool of its successor would lack.
	Fence ledger.Fence
	// StoreFailed is notified when a write has failed. Its commit may still succeed.
	StoreFailed actor.Signal
}

// Pool is the mempool.
type Pool interface {
	Receive(js []mempool.Outcome, accounts vm.AccountReader) (errs []error, finish func(error))
	Local() []*mempool.Tx
	Link(layer wire.LayerID, ids []wire.TransactionID)
}

// batch has transactions that are validated together, each id once.
type batch struct {
	origin   Origin
	ids      []wire.TransactionID
	in       []Incoming
	known    map[wire.TransactionID]db.Known
	accounts *ledger.Accounts
	verified []vm.Tx
	outcomes []mempool.Outcome
	errs     []error
	// written has the transactions that no other batch has stored first.
	written map[wire.TransactionID]bool
}

// Validate returns a result or an error for each transaction. Accepted transactions are
// stored when it returns.
func (t *Transactions) Validate(ctx context.Context, origin Origin, in []Incoming) ([]validation.Result, []error) {
	out := make([]validation.Result, len(in))
	errs := make([]error, len(in))
	b, indices := newBatch(origin, in)
	err := t.validate(ctx, b)
	if err == nil {
		err = t.accept(ctx, b)
	}
	for i, index := range indices {
		switch {
		case err != nil:
			errs[i] = err
		case b.errs[index] != nil:
			errs[i] = b.errs[index]
		default:
			out[i], errs[i] = validation.Of(b.outcomes[index].Action, b.outcomes[index].Err)
		}
		// Equal payments with one nonce are one transaction, so only one client may learn that it has paid.
		acceptedFromClient := origin == Submitted && out[i].Action == validation.Accept
		if acceptedFromClient && !b.written[b.ids[index]] {
			out[i].Rule = string(mempool.RuleDuplicate)
		}
		delete(b.written, b.ids[index]) // a repeat within this batch is a duplicate too
	}
	return out, errs
}

// newBatch drops repeats, and also returns the position of each input in the batch. The same
// bytes under two expected ids are two entries, of which one is refused.
func newBatch(origin Origin, in []Incoming) (*batch, []int) {
	type key struct {
		id, expected wire.TransactionID
		source       mempool.Source
	}
	b := &batch{origin: origin}
	seen := make(map[key]int, len(in))
	indices := make([]int, len(in))
	for i := range in {
		raw := in[i].Raw
		if raw == nil {
			raw = []byte{}
		}
		id := wire.NewRawTx(raw).ID
		index, again := seen[key{id, in[i].Expected, in[i].Source}]
		if !again {
			index = len(b.ids)
			seen[key{id, in[i].Expected, in[i].Source}] = index
			b.ids = append(b.ids, id)
			b.in = append(b.in, Incoming{Raw: raw, Expected: in[i].Expected, Source: in[i].Source})
		}
		indices[i] = index
	}
	return b, indices
}

// validate fills the batch's outcomes. It stores nothing.
func (t *Transactions) validate(ctx context.Context, b *batch) error {
	var err error
	if b.known, err = db.KnownTransactions(ctx, t.DB, b.ids); err != nil {
		return err
	}
	if err := t.verify(ctx, b); err != nil {
		return err
	}
	now := t.Now().UnixNano()
	isStrict := t.Strict.InLayer(t.Ledger.Tip().ID)
	b.outcomes = make([]mempool.Outcome, len(b.ids))
	b.errs = make([]error, len(b.ids))
	for i, id := range b.ids {
		known := b.known[id]
		publishedHere := known.Submitted && known.Stored >= mempool.WithHeader
		if b.origin != Fetched && publishedHere {
			b.outcomes[i] = mempool.Outcome{Action: validation.Accept}
			continue
		}
		b.outcomes[i], b.errs[i] = mempool.Check(t.Ledger.Machine(), mempool.Message{
			Source: b.in[i].Source, Raw: b.in[i].Raw, Expected: b.in[i].Expected, Received: now,
			Stored: known.Stored, Verified: b.verified[i].Verified, Strict: isStrict,
		}, b.accounts)
	}
	return nil
}

// accept completes the outcomes with the rules of the pool, and stores the transactions that pass.
func (t *Transactions) accept(ctx context.Context, b *batch) (err error) {
	errs, finish := t.Pool.Receive(b.outcomes, b.accounts)
	defer func() { finish(err) }()
	for i := range errs {
		b.errs[i] = errors.Join(b.errs[i], errs[i])
	}
	return t.store(ctx, b)
}

// verify reads the principals' accounts and verifies the signatures of new transactions.
func (t *Transactions) verify(ctx context.Context, b *batch) error {
	b.verified = make([]vm.Tx, len(b.ids))
	var scratch [4]wire.Address
	principals := make([]wire.Address, 0, len(b.ids))
	for i, id := range b.ids {
		b.verified[i] = vm.Tx{ID: id, Raw: b.in[i].Raw, Verified: b.known[id].Stored >= mempool.WithHeader}
		if b.verified[i].Verified {
			continue
		}
		if reads := vm.AppendReads(scratch[:0], b.in[i].Raw); len(reads) > 0 {
			principals = append(principals, reads[0]) // the first account that a transaction reads is its principal
		}
	}
	var err error
	if b.accounts, err = t.Ledger.Accounts(ctx, principals); err != nil {
		return err
	}
	return t.Ledger.Machine().Preverify(b.verified, b.accounts)
}

// store writes the new transactions, in one database transaction.
func (t *Transactions) store(ctx context.Context, b *batch) error {
	rows := b.rowsToStore()
	if len(rows) == 0 {
		return nil
	}
	messages, err := t.announcements(rows)
	if err != nil {
		return err
	}
	err = store.RetryTx(ctx, t.DB, func(tx pgx.Tx) error { return t.writeTx(ctx, tx, b, rows, messages) })
	if err != nil {
		t.StoreFailed.Notify()
		return fmt.Errorf("transactions: %w", err)
	}
	t.Notify()
	t.Sweeper.stored(len(rows))
	return nil
}

func (t *Transactions) writeTx(
	ctx context.Context, tx pgx.Tx, b *batch, rows []db.Transaction, messages []contract.Outgoing,
) (err error) {
	if b.origin == Submitted { // no peer has a copy yet
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
	}
	if b.written, err = db.StoreTransactionsTx(ctx, tx, rows); err != nil {
		return err
	}
	if err := outbox.AddTx(ctx, tx, messages...); err != nil {
		return err
	}
	return t.Fence(ctx, tx)
}

// rowsToStore returns one row for each transaction whose outcome says to store it.
func (b *batch) rowsToStore() []db.Transaction {
	var rows []db.Transaction
	added := make(map[wire.TransactionID]bool)
	for i, id := range b.ids {
		outcome := &b.outcomes[i]
		storable := b.errs[i] == nil && outcome.Store != mempool.Absent
		if !storable || added[id] {
			continue
		}
		added[id] = true
		row := db.Transaction{ID: id, Raw: b.in[i].Raw, Received: outcome.Tx.Received, Submitted: outcome.Tx.Local}
		if outcome.Store == mempool.WithHeader {
			row.Header = &outcome.Tx.Header
		}
		rows = append(rows, row)
	}
	return rows
}

// announcements returns a gossip message for each submitted transaction, and one event for all verified ones.
func (t *Transactions) announcements(rows []db.Transaction) ([]contract.Outgoing, error) {
	var messages []contract.Outgoing
	var verified events.Transactions
	for _, row := range rows {
		if row.Header != nil {
			verified.IDs = append(verified.IDs, row.ID)
		}
		if row.Submitted {
			gossip, err := contract.GossipOut(contract.TopicTransaction).Outgoing(row.Raw)
			if err != nil {
				return nil, err
			}
			messages = append(messages, gossip)
		}
	}
	if len(verified.IDs) == 0 {
		return messages, nil
	}
	event, err := t.Events(verified.IDs[0].String(), &verified)
	if err != nil {
		return nil, err
	}
	return append(messages, event), nil
}

// Missing returns the transactions of a proposal that are not stored. A transaction that was stored for a block
// is not validated again, as in the whole network (spec 08 §6.4). Under the strict rules it counts as missing if it was
// never verified, because no block can be made of a proposal that lists it (spec 10 §10).
func (t *Transactions) Missing(ctx context.Context, r contract.ProposedTransactions) ([]wire.TransactionID, error) {
	known, err := db.KnownTransactions(ctx, t.DB, r.Transactions)
	if err != nil {
		return nil, err
	}
	required := mempool.Raw
	if t.Strict.InLayer(r.Layer) {
		required = mempool.WithHeader
	}
	var missing []wire.TransactionID
	for _, id := range r.Transactions {
		if known[id].Stored < required {
			missing = append(missing, id)
		}
	}
	return missing, nil
}
