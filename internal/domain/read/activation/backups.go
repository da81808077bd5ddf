package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// BackupResult is how an attempt to back up the keys has ended. It has either identities or an error.
type BackupResult struct {
	Ended      time.Time
	File       string
	Identities []wire.NodeID
	Error      string
	ErrorClass errclass.Class
}

// RecentBackups reads the last success and the last failure of each replica, unless they have expired. The newest
// result is last.
func RecentBackups(ctx context.Context, q store.Querier) ([]BackupResult, error) {
	return store.Query[BackupResult](ctx, q, statement("recent_backups")).All()
}
