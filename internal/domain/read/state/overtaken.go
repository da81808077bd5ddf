package state

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Overtaken returns those transactions that can no longer be executed, because another transaction has used their nonce
// or a higher one. Read them in the same snapshot, or one that is executed in between counts as overtaken.
func Overtaken(ctx context.Context, q store.Querier, found []Transaction) (map[wire.TransactionID]bool, error) {
	var principals []wire.Address
	for i := range found {
		if t := &found[i]; lacksResult(t) {
			principals = append(principals, t.Header.Principal)
		}
	}
	if len(principals) == 0 {
		return nil, nil
	}
	accounts, err := AccountsAt(ctx, q, principals, Latest)
	if err != nil {
		return nil, err
	}
	next := make(map[wire.Address]uint64, len(accounts))
	for i := range accounts {
		next[accounts[i].Address] = accounts[i].NextNonce
	}
	out := make(map[wire.TransactionID]bool)
	for i := range found {
		if t := &found[i]; lacksResult(t) && t.Header.Nonce < next[t.Header.Principal] {
			out[t.ID] = true
		}
	}
	return out, nil
}

func lacksResult(t *Transaction) bool { return t.Header != nil && t.Result == nil }

// OvertakenIn reads the transactions that the transactions of a layer have overtaken.
func OvertakenIn(ctx context.Context, q store.Querier, layer wire.LayerID) (map[wire.TransactionID]bool, error) {
	return store.Set[wire.TransactionID](ctx, q, statement("overtaken_in"), layer)
}
