package lease

import (
	"context"
	"embed"
	"io/fs"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed sql/*.up.sql
var files embed.FS

// Part returns the migrations of the lease table, for store.Schema.Parts.
func Part() store.Part {
	sub, err := fs.Sub(files, "sql")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "lease", Files: sub}
}

// Term is the fencing token of a lease, incremented with each acquisition; 0 is none.
type Term int64

// acquire acquires the leases that have been free for lag, or are held by this process after a lost reply. The
// statement sorts the names, so that concurrent acquisitions do not deadlock.
func acquire(
	ctx context.Context, db store.Querier, names []string, holder string, ttl, lag time.Duration,
) (map[string]Term, error) {
	return store.Map[string, Term](ctx, db, statement("acquire"), names, holder, ttl.Seconds(), lag.Seconds())
}

// renew extends the leases that are still held under the same term, also if they expired.
func renew(
	ctx context.Context, db store.Querier, held map[string]Term, holder string, ttl time.Duration,
) (map[string]Term, error) {
	names, numbers := columns(held)
	return store.Map[string, Term](ctx, db, statement("renew"), names, numbers, holder, ttl.Seconds())
}

// resign ends these leases immediately, if their terms are still current.
func resign(ctx context.Context, db store.Execer, held map[string]Term, holder string) error {
	names, numbers := columns(held)
	return store.Exec(ctx, db, statement("release"), names, numbers, holder)
}

func columns(held map[string]Term) (names []string, numbers []int64) {
	for name, term := range held {
		names = append(names, name)
		numbers = append(numbers, int64(term))
	}
	return names, numbers
}
