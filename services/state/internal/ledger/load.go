package ledger

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/db"
)

// chunkSize is how many transactions are loaded and verified together.
const chunkSize = 4096

// input is an executor.Reader of everything that some blocks refer to, for one block after another.
type input struct {
	Accounts
	ids       []wire.TransactionID
	txs       []executor.StoredTx // parallel to ids
	hadHeader []bool              // parallel to ids: stored with a header
	first     int                 // in ids, of the current block
	atxs      map[wire.ATXID]*activation.ATX
}

// advance continues with the block after an executed one.
func (in *input) advance(b *wire.Block, effects *vm.Effects) {
	in.first += len(b.TxIDs)
	for _, a := range effects.Accounts {
		in.known[a.Address] = a
	}
}

// Transactions implements executor.Reader.
func (in *input) Transactions(ids []wire.TransactionID) ([]executor.StoredTx, error) {
	return in.txs[in.first:][:len(ids)], nil
}

// Beneficiaries implements executor.Reader.
func (in *input) Beneficiaries(epoch wire.EpochID, ids []wire.ATXID) ([]executor.Beneficiary, error) {
	out := make([]executor.Beneficiary, len(ids))
	for i, id := range ids {
		if a := in.atxs[id]; a != nil && a.TargetEpoch() == epoch {
			out[i] = executor.Beneficiary{Known: true, Smesher: a.Node, Coinbase: a.Coinbase}
		}
	}
	return out, nil
}

// load reads everything that blocks refer to, and verifies the signatures that were not
// verified at reception, on all cores.
func (l *Ledger) load(ctx context.Context, blocks []*wire.Block) (*input, error) {
	atxs, ids := db.References(blocks)
	in := &input{ids: ids, txs: make([]executor.StoredTx, len(ids)), hadHeader: make([]bool, len(ids))}
	in.known = make(map[wire.Address]wire.Account, 2*len(ids)+16)
	in.read = func(address wire.Address) (wire.Account, error) {
		one := make(map[wire.Address]wire.Account, 1)
		err := l.readAccounts(ctx, []wire.Address{address}, one)
		return one[address], err
	}
	if err := l.loadBeneficiaries(ctx, in, atxs); err != nil {
		return nil, err
	}
	var mu sync.Mutex                     // of in.known
	group, loading := actor.NewGroup(ctx) // in.read uses ctx after the group has ended
	group.SetLimit(2 * l.cores)           // half of them wait for the database
	for start := 0; start < len(in.ids); start += chunkSize {
		end := min(start+chunkSize, len(in.ids))
		group.Go(func() error {
			accounts, err := l.loadChunk(loading, in, start, end)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(in.known, accounts.known)
			return nil
		})
	}
	return in, group.Wait()
}

// loadChunk reads the transactions from start to end into in, verifies their signatures where needed, and returns the
// accounts that they use.
func (l *Ledger) loadChunk(ctx context.Context, in *input, start, end int) (*Accounts, error) {
	ids := in.ids[start:end]
	txs := in.txs[start:end]
	if err := db.LoadTransactions(ctx, l.db, ids, txs); err != nil {
		return nil, err
	}
	addresses := make([]wire.Address, 0, 2*len(ids))
	unverified := make([]vm.Tx, 0, len(ids))
	indices := make([]int, 0, len(ids))
	for i := range txs {
		if txs[i].Raw == nil || txs[i].Applied {
			continue
		}
		addresses = vm.AppendReads(addresses, txs[i].Raw)
		in.hadHeader[start+i] = txs[i].Verified
		if !txs[i].Verified {
			unverified = append(unverified, vm.Tx{ID: ids[i], Raw: txs[i].Raw})
			indices = append(indices, i)
		}
	}
	accounts, err := l.Accounts(ctx, addresses)
	if err != nil {
		return nil, err
	}
	if err := l.machine.Preverify(unverified, accounts); err != nil {
		return nil, err
	}
	for i, index := range indices {
		txs[index].Verified = unverified[i].Verified
	}
	return accounts, nil
}

// loadBeneficiaries reads the identities and coinbases that blocks reward, and their
// accounts.
func (l *Ledger) loadBeneficiaries(ctx context.Context, in *input, ids []wire.ATXID) error {
	found, err := activation.ATXsByID(ctx, l.db, ids)
	if err != nil {
		return fmt.Errorf("rewards: %w", err)
	}
	in.atxs = make(map[wire.ATXID]*activation.ATX, len(found))
	coinbases := make([]wire.Address, 0, len(found))
	for i := range found {
		in.atxs[found[i].ID] = &found[i]
		coinbases = append(coinbases, found[i].Coinbase)
	}
	return l.readAccounts(ctx, coinbases, in.known)
}
