package ledger_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
)

// A fence locks the lease, which cannot be renewed from then until the commit.
func TestExecute_FencesLast(t *testing.T) {
	t.Parallel()
	d := storetest.Open(t, storetest.URL(t, scheme...), "state")
	require.NoError(t, ledger.Start(t.Context(), d, ledger.Origin{Effective: 9}))
	var order []string
	params := vm.Params{HRP: "sm", FirstEffectiveGenesis: 9, EffectiveGenesis: 9}
	l := newLedgerWith(d, params, func(string, time.Duration) {}, func(place int) error {
		order = append(order, [...]string{1: "fence", 2: "rows"}[place])
		return nil
	})
	require.NoError(t, l.Open(t.Context()))
	_, err := l.Execute(t.Context(), 10, wire.BlockID{})
	require.NoError(t, err)
	require.Equal(t, []string{"rows", "fence"}, order)
}
