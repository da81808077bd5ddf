package db

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

// Every role can take advisory locks, and can hold ROW EXCLUSIVE on any table by preparing a write.
func TestLockTx_OnlyActivationCanHoldIt(t *testing.T) {
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), Part()}})
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	reader, err := store.Connect(ctx, storetest.Services(t, url)+"&user="+store.ReaderRole)
	require.NoError(t, err)
	defer reader.Close(ctx)
	_, err = reader.Exec(ctx, "SELECT pg_advisory_lock(hashtextextended('smeshery activation feeds', 0))")
	require.NoError(t, err)

	db := storetest.Open(t, url, "activation")
	lock := func(timeout string, then func()) error {
		return store.InTx(ctx, db, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, "SET LOCAL lock_timeout = "+timeout)
			require.NoError(t, err)
			if _, err = LockTx(ctx, tx); err == nil {
				then()
			}
			return err
		})
	}
	excludesOthers := func() { require.Equal(t, "55P03", store.Code(lock("1", func() {}))) }
	require.NoError(t, lock("0", excludesOthers))
	_, err = reader.Exec(ctx, "BEGIN; PREPARE p AS DELETE FROM activation.locks")
	require.NoError(t, err)
	require.NoError(t, lock("0", excludesOthers))
}
