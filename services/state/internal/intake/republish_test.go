package intake

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestOverdue_StuckAccountStarvesNoOther(t *testing.T) {
	stuck := slices.Repeat([]*mempool.Tx{{Received: 1}}, maxRepublished)
	later := &mempool.Tx{ID: wire.TransactionID{1}, Header: wire.TxHeader{Principal: wire.Address{1}}, Received: 2}
	const rounds = 64 // each one takes it with a probability of a half
	for range rounds {
		ids := overdue(append(slices.Clone(stuck), later), time.Unix(1, 0))
		require.Len(t, ids, maxRepublished)
		if slices.Contains(ids, later.ID) {
			return
		}
	}
	t.Fatal("the later transaction was never published again")
}
