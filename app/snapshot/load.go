package snapshot

import (
	"context"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/state"
)

// Load migrates a database without a history and fills it with the history of src, or resumes doing so. It checks the
// chain of layer hashes and the ids of all objects, but no signature. url has the credentials of the database's owner.
// progress may be nil.
func Load(ctx context.Context, url string, src history.Rows, progress Progress) (*Report, error) {
	s, err := connect(ctx, url, progress)
	if err != nil {
		return nil, err
	}
	defer s.close(ctx)
	return s.load(ctx, src)
}

// loader is the state of Load.
type loader struct {
	*session
	src    history.Rows
	report *Report
}

// load checks the chain of layers, claims the database, and fills it.  It resumes an earlier run.
func (s *session) load(ctx context.Context, src history.Rows) (*Report, error) {
	report, err := checkChain(ctx, src, s.progress)
	if err != nil {
		return nil, err
	}
	report.Rows = make(map[history.Kind]int)
	for _, k := range history.Kinds() {
		report.Rows[k] = src.Count(k)
	}
	if err := s.claim(ctx, src.Params().Genesis); err != nil {
		return nil, err
	}
	l := &loader{session: s, src: src, report: report}
	for _, step := range []func(context.Context) error{
		l.begin, l.atxs, l.checkUnique, l.malicious, l.marriages,
		l.activeSets, l.ballots, l.certificates, l.beacons,
		l.blocks, l.transactions, l.accounts, l.rewards, l.layers,
		l.buildIndexes, l.analyze, l.packATXs, l.updateLists, l.finish,
	} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	// Otherwise the stop of a private Postgres could time out, and its next start would replay the log. The owner of
	// an external one may lack the permission, and does not need it.
	_, _ = s.Exec(ctx, "CHECKPOINT")
	return report, nil
}

// fingerprint is the same only for a source that has the same rows in the same order.
func (l *loader) fingerprint() []byte {
	params := l.src.Params()
	text := fmt.Append(nil, params.Genesis.ID(), l.report.Rows, l.report.Hash[:])
	if file, err := os.Stat(l.src.Name()); err == nil {
		text = fmt.Append(text, file.Size(), file.ModTime().UnixNano())
	}
	sum := wire.Sum(text)
	return sum[:]
}

// begin prepares empty tables without indexes, unless they have a part of the same source.
func (l *loader) begin(ctx context.Context) error {
	// A crash of Postgres may lose the last batches, but only together with their progress.
	if _, err := l.Exec(ctx, "SET synchronous_commit = off"); err != nil {
		return err
	}
	err := l.QueryRow(ctx, statement("same_source"), l.fingerprint()).Scan(&l.report.Resumed)
	if err != nil || l.report.Resumed {
		return err
	}
	return store.InTx(ctx, l, func(tx pgx.Tx) error {
		if err := clearTx(ctx, tx); err != nil {
			return err
		}
		params := l.src.Params()
		if err := consensus.BeginTx(ctx, tx, &params); err != nil {
			return err
		}
		if err := state.BeginTx(ctx, tx, &params); err != nil {
			return err
		}
		build, err := bulk.DropIndexesTx(ctx, tx, "activation.atxs", "activation.merged_posts", "consensus.ballots",
			"state.accounts", "state.rewards", "state.block_transactions")
		if err != nil {
			return err
		}
		if err := store.Exec(ctx, tx, statement("forget")); err != nil {
			return err
		}
		return store.Exec(ctx, tx, statement("begin"), l.fingerprint(), build)
	})
}

// buildIndexes builds the indexes that begin has dropped. Each commits with the record that it is built.
func (l *loader) buildIndexes(ctx context.Context) error {
	type index struct {
		place int64
		build string
		built bool
	}
	indexes, err := store.Query[index](ctx, l, statement("indexes")).Into(func(i *index) []any {
		return []any{&i.place, &i.build, &i.built}
	}).All()
	if err != nil {
		return err
	}
	for n, i := range indexes {
		l.progress.report("building indexes", int64(n), int64(len(indexes)))
		if i.built {
			continue
		}
		err := store.InTx(ctx, l, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, i.build); err != nil {
				return fmt.Errorf("%s: %w", i.build, err)
			}
			return store.Exec(ctx, tx, statement("set_built"), i.place)
		})
		if err != nil {
			return err
		}
	}
	l.progress.report("building indexes", int64(len(indexes)), int64(len(indexes)))
	return nil
}

// analyze gives the planner statistics, and lets lists be read from their indexes alone.
func (l *loader) analyze(ctx context.Context) error { return l.vacuum(ctx, "ANALYZE", l.progress) }

// vacuum reads the pages that have changed since the last call. progress may be nil.
func (l *loader) vacuum(ctx context.Context, options string, progress Progress) error {
	tables, err := store.Query[string](ctx, l, statement("tables")).All()
	if err != nil {
		return err
	}
	for n, table := range tables {
		progress.report("analyzing tables", int64(n), int64(len(tables)))
		if _, err := l.Exec(ctx, "VACUUM ("+options+") "+table); err != nil {
			return fmt.Errorf("vacuum %s: %w", table, err)
		}
	}
	progress.report("analyzing tables", int64(len(tables)), int64(len(tables)))
	return nil
}

func (l *loader) packATXs(ctx context.Context) error {
	l.progress.report("preparing the start", 0, 0)
	return store.InTx(ctx, l, func(tx pgx.Tx) error {
		if err := bulk.UseTx(ctx, tx, activationSchema); err != nil {
			return err
		}
		return activation.PackChunksTx(ctx, tx)
	})
}

func (l *loader) updateLists(ctx context.Context) error {
	db, err := store.Open(ctx, store.Config{URL: l.url, Schema: state.Schema().Name, MaxConns: 1, AllowSuperuser: true})
	if err != nil {
		return err
	}
	defer db.Close()
	return state.UpdateLists(ctx, db, func(listed wire.LayerID) {
		l.progress.report("preparing lists", int64(listed), int64(l.report.Tip))
	})
}

// finish stores the PoET proofs, and removes the mark. Their table is never cleared, because it may have proofs of
// local identities, so an unfinished import must not leave any.
func (l *loader) finish(ctx context.Context) error {
	return store.InTx(ctx, l, func(tx pgx.Tx) error {
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		if err := bulk.UseTx(ctx, tx, activation.Schema().Name); err != nil {
			return err
		}
		for p, err := range l.src.PoetProofs(ctx) {
			if err != nil {
				return err
			}
			proof, err := decodePoetProof(p.Ref, p.Blob)
			if err != nil {
				return err
			}
			if err := activation.StorePoetProofTx(ctx, tx, proof, p.Blob); err != nil {
				return err
			}
		}
		return store.Exec(ctx, tx, statement("unmark"))
	})
}
