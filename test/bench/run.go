package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/test/bench/history"
)

// Options describe a run.
type Options struct {
	// Program is the path of smeshery.
	Program string
	// GoSpacemesh is the path of that program, or empty.
	GoSpacemesh string
	// Dir has the history of an earlier run, or receives a new one. Empty is a temporary directory.
	Dir string
	// Size applies to a new history; the default is small. For an existing one it must be zero, or the same.
	Size Size
	// Retain leaves a new history in its directory. An existing one is never removed.
	Retain bool
	// Rows are the names of those to measure; empty is all.
	Rows []string
	// Progress receives lines about what the run does.
	Progress func(format string, args ...any)
}

// run is the state of Run.
type run struct {
	Options
	plan    *plan
	history *history.History
	server  *postgres.Server
	db      *store.DB
	// current is nil while no session runs.
	current *session
	// blocks is the number of live layers in which the node made a block.
	blocks int
}

// Run measures the rows of the options. If ctx ends, it returns those measured so far, and an error.
func Run(ctx context.Context, o Options) (report *Report, err error) {
	selected, err := selectRows(o.Rows)
	if err = cmp.Or(err, hostos.RequireLinux("the benchmark")); err != nil {
		return nil, err
	}
	r := &run{Options: o}
	defer func() { err = errors.Join(err, r.close(ctx)) }()
	if err := r.open(ctx, r.requireDatabaseSpace); err != nil {
		return nil, err
	}
	if err := r.openDatabase(ctx); err != nil {
		return nil, err
	}
	report = &Report{plan: r.plan}
	defer func() {
		r.endSession()
		report.blocks = r.blocks
	}()
	for _, row := range selected {
		r.Progress("measuring: %s", row.title)
		text, err := row.measure(r, ctx)
		if ctx.Err() != nil {
			return report, context.Cause(ctx)
		}
		report.results = append(report.results, result{row, text, err})
		r.Progress("%s: %s", row.name, report.results[len(report.results)-1].measured())
	}
	return report, nil
}

// open reads or writes the plan, and generates the history's tables. A new history must pass checkSpace.
func (r *run) open(ctx context.Context, checkSpace func() error) (err error) {
	if r.Dir != "" {
		if r.plan, err = readPlan(r.Dir); err != nil {
			return err
		}
	}
	switch {
	case r.plan == nil:
		err = r.create(checkSpace)
	case r.Size != Size{} && r.Size != r.plan.Size:
		r.Retain = true
		err = fmt.Errorf("%s has a history of another size; omit the size, or use a new directory", r.Dir)
	default:
		r.Retain = true
	}
	if err != nil {
		return err
	}
	params, err := r.plan.network(r.plan.Size.LayerDuration).params()
	if err != nil {
		return err
	}
	r.history, err = history.Open(ctx, r.in("history"), params, r.plan.History, func(table string) {
		r.Progress("generating %s", table)
	})
	return err
}

// create makes the plan of a new history. From then on the directory belongs to the run.
func (r *run) create(checkSpace func() error) error {
	p, err := newPlan(cmp.Or(r.Size, Sizes()["small"]), time.Now())
	if err != nil {
		return err
	}
	if r.Dir == "" {
		r.Dir, err = os.MkdirTemp("", "smeshery-bench-")
	} else {
		err = os.MkdirAll(r.Dir, 0o700)
	}
	if err != nil {
		return err
	}
	r.plan = p
	if err := checkSpace(); err != nil {
		r.Retain = false
		return err
	}
	return cmp.Or(os.Chmod(r.Dir, 0o711), p.save(r.Dir)) // Postgres may run as another user
}

func (r *run) requireDatabaseSpace() error {
	h := r.plan.History
	database := databaseBytes(h)
	return requireSpace(r.Dir, database+min(database, walBytes)+countATXs(h)*tableBytes, "this size")
}

func (r *run) in(names ...string) string { return filepath.Join(slices.Insert(names, 0, r.Dir)...) }

func (r *run) openDatabase(ctx context.Context) (err error) {
	if r.server, err = postgres.Start(ctx, postgres.Config{Dir: r.in(postgres.Dir)}); err != nil {
		return err
	}
	if r.plan.Loaded == 0 {
		if err := r.load(ctx); err != nil {
			return err
		}
	}
	if err := r.packATXs(ctx); err != nil {
		return err
	}
	r.db, err = store.Open(ctx, store.Config{URL: r.adminURL(), AllowSuperuser: true, MaxConns: 2})
	return err
}

func (r *run) adminURL() string { return r.server.URL(r.server.Database()) }

// stopLimit is the time in which Postgres writes a kept database.
const stopLimit = 5 * time.Minute

// close stops all processes, and removes the directory unless it is kept.
func (r *run) close(ctx context.Context) (err error) {
	r.endSession()
	if r.db != nil {
		r.db.Close()
	}
	if r.server != nil {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopLimit)
		defer cancel()
		if !r.Retain {
			cancel() // it stops at once
		}
		r.server.Stop(stopping)
	}
	if r.history != nil {
		err = r.history.Close()
	}
	switch {
	case r.plan == nil:
		return err
	case r.Retain:
		r.Progress("the history and the logs stay in %s", r.Dir)
		return err
	}
	return errors.Join(err, os.RemoveAll(r.Dir))
}
