package keys

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/sharding"
)

type idleScheduler struct{ Scheduler }

func (idleScheduler) StalledFor() time.Duration { return 0 }

func TestAnnounce_GivesUpAStatementThatHangs(t *testing.T) {
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}})
	database := storetest.Open(t, url, "activation")
	h := &Holder{
		Keyring:   &Keyring{cfg: &config.Config{Process: lease.Process{LeaseTTL: 50 * time.Millisecond}}},
		scheduler: idleScheduler{},
		member:    sharding.New(database, "one", "one", func() time.Duration { return 0 }),
	}
	blocker, err := database.Begin(t.Context())
	require.NoError(t, err)
	defer func() { _ = blocker.Rollback(t.Context()) }()
	require.NoError(t, store.Exec(t.Context(), blocker, "LOCK TABLE members"))

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	_, err = h.announce(ctx, nil, nil)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.NoError(t, ctx.Err(), "only the test has ended the statement")
}
