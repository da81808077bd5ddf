package payout

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config describes a batch.
type Config struct {
	Node *coins.Client
	// Key is that of a spawned account.
	Key signing.WalletKey
	// JournalDir has a journal for each account and network. Give the same directory for all batches of an account.
	JournalDir string
	// Name identifies the batch, regardless of case. The same rows under another name are paid again.
	Name string
	Rows []Row
	// GasPrice is in smidge, and at least coins.MinGasPrice. A higher price than before also replaces the batch's
	// pending transactions.
	GasPrice uint64
	// FirstNonce is the user's answer to an [UnexplainedError]. Of the unexplained transactions, those from this nonce
	// on pay the rows that they match. All others have nothing to do with the batch.
	FirstNonce *uint64
	// Timeout is how long Run waits while nothing advances; 0 is forever.
	Timeout time.Duration
}

// Batch is a list of payments. It locks the account's journal until it is closed, and is not safe for concurrent use.
type Batch struct {
	cfg     Config
	rows    *rowSet
	journal *journal
	ledger  *ledger
	chain   chainView
	preview Preview
	// signings counts the nonces that each row has got from this process.
	signings map[rowKey]int
}

var validName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// Open compares a batch with the journal and with the account's history. It signs and writes nothing.
func Open(ctx context.Context, cfg Config) (*Batch, error) {
	if !validName.MatchString(cfg.Name) {
		return nil, ErrName
	}
	if cfg.JournalDir == "" {
		return nil, errors.New("the directory of the journal is not set")
	}
	cfg.Name = strings.ToLower(cfg.Name)
	cfg.GasPrice = max(cfg.GasPrice, coins.MinGasPrice)
	rows, err := newRowSet(cfg.Name, cfg.Rows)
	if err != nil {
		return nil, err
	}
	b := &Batch{cfg: cfg, rows: rows, ledger: newLedger(cfg.Node.HRP), signings: make(map[rowKey]int)}
	self := coins.AddressOf(cfg.Key)
	name := fmt.Sprintf("%x-%x.jsonl", cfg.Node.Genesis[:], self[address.Reserved:])
	if b.journal, err = openJournal(filepath.Join(cfg.JournalDir, name), b.ledger.apply); err != nil {
		return nil, err
	}
	if err := b.check(ctx); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}

// Close unlocks the journal.
func (b *Batch) Close() error { return b.journal.close() }

func (b *Batch) check(ctx context.Context) (err error) {
	if _, hasBegun := b.ledger.isUnfinished[b.cfg.Name]; !hasBegun {
		for other, isUnfinished := range b.ledger.isUnfinished {
			if isUnfinished { // this name may be that one, misspelt
				return fmt.Errorf("%w: run the batch %s to its end first", ErrUnfinished, other)
			}
		}
	}
	b.chain.since = b.ledger.checked.Layer
	for _, t := range b.ledger.open {
		if t.Nonce < b.ledger.checked.Nonce { // an earlier node had no history of it
			b.chain.since = 0
		}
	}
	if err := b.refresh(ctx, b.cfg.FirstNonce); err != nil {
		return err
	}
	if err := b.checkUnchanged(); err != nil {
		return err
	}
	b.preview, err = b.plan()
	return err
}

// checkUnchanged requires that each recipient who may have got something still has that row, and is not owed more than
// then. Otherwise a corrected amount or address would look like a new row.
func (b *Batch) checkUnchanged() error {
	var first *transaction
	for _, t := range b.ledger.byID {
		isUnchanged := b.rows.keys[t.rowKey] && b.rows.totals[t.To] <= t.Total
		if t.Batch == b.cfg.Name && !isUnchanged && !t.hasFinallyFailed() && (first == nil || t.Nonce < first.Nonce) {
			first = t
		}
	}
	if first == nil {
		return nil
	}
	return fmt.Errorf("%w: %s has signed %s to %s, whose rows were %s in total and are now %s; "+
		"restore them and pay any difference later, or give another payout a new name",
		ErrEdited, b.cfg.Name, rewards.Coins(first.Amount), first.Recipient, rewards.Coins(first.Total),
		rewards.Coins(b.rows.totals[first.To]))
}

// note adds a record to the ledger. It reaches the disk with the next save of the journal.
func (b *Batch) note(r record) error {
	if err := b.ledger.apply(r); err != nil {
		return err
	}
	b.journal.unsaved = append(b.journal.unsaved, r)
	return nil
}

// noteSigned adds a transaction for a row to the ledger.
func (b *Batch) noteSigned(row rowKey, nonce, gasPrice uint64, raw []byte) (*transaction, error) {
	id := wire.NewRawTx(raw).ID
	err := b.note(record{Signed: &signedRecord{
		rowKey: row, Recipient: address.Text(b.cfg.Node.HRP, row.To), Total: b.rows.totals[row.To],
		Nonce: nonce, GasPrice: gasPrice, ID: id[:], Raw: raw,
	}})
	return b.ledger.byID[id], err
}
