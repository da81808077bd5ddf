package lease

import (
	"context"
	"embed"
	"io/fs"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

//go:embed sql/*.up.sql
var files embed.FS

// Part returns the migrations of the tables of leases, for store.Schema.Parts.
func Part() store.Part {
	sub, err := fs.Sub(files, "sql")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	return store.Part{Name: "lease", Files: sub}
}

// Term is the fencing token of a lease, incremented with each acquisition; 0 is none.
type Term int64

// tables are the rows of one holder.
type tables struct {
	db     *store.DB
	holder string
	// timeout limits each call.
	timeout time.Duration
}

// heartbeat extends all leases of the holder, also if they have expired, and returns their revision.
func (t tables) heartbeat(ctx context.Context, ttl time.Duration) (revision string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	args := pgx.StrictNamedArgs{"holder": t.holder, "ttl_seconds": ttl.Seconds()}
	return store.Query[string](ctx, t.db, statement("heartbeat"), args).One()
}

// leases returns the leases that the holder's heartbeat extends, and their revision.
func (t tables) leases(ctx context.Context) (terms map[string]Term, revision string, _ error) {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	type row struct {
		Revision string
		Names    []string
		Terms    []int64
	}
	stored, err := store.Query[row](ctx, t.db, statement("leases_of_holder"), t.holder).One()
	if err != nil {
		return nil, "", err
	}
	terms = make(map[string]Term, len(stored.Names))
	for i, name := range stored.Names {
		terms[name] = Term(stored.Terms[i])
	}
	return terms, stored.Revision, nil
}

// available returns the names that acquire would get now.
func (t tables) available(ctx context.Context, names []string, freeFor time.Duration) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	args := pgx.StrictNamedArgs{"names": names, "holder": t.holder, "free_seconds": freeFor.Seconds()}
	return store.Query[string](ctx, t.db, statement("available"), args).All()
}

// acquire acquires the leases that have been free for some time, or that the holder had last.
func (t tables) acquire(ctx context.Context, names []string, freeFor time.Duration) (map[string]Term, error) {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	args := pgx.StrictNamedArgs{"names": names, "holder": t.holder, "free_seconds": freeFor.Seconds()}
	return store.Map[string, Term](ctx, t.db, statement("acquire"), args)
}

// release ends the leases with some names immediately, if their terms are still current.
func (t tables) release(ctx context.Context, names []string, terms map[string]Term) error {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	return t.db.ExecEvenIfReplaced(ctx, statement("release"), pgx.StrictNamedArgs{
		"holder": t.holder,
		"names":  names,
		"terms":  slicesx.Map(names, func(name *string) int64 { return int64(terms[*name]) }),
	})
}

// forgetHolders deletes the heartbeats of processes that ended long ago.
func (t tables) forgetHolders(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, t.timeout)
	defer cancel()
	return store.Exec(ctx, t.db, statement("forget_holders"))
}
