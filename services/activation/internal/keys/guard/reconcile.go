package guard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Reconcile repairs copies of records that differ, and has identities listen. Call it at the start, after Add, and
// every few seconds. synced states that the peers agree with the clock, and that the node has their ATXs, also those
// of the present epoch.
func (g *Guard) Reconcile(ctx context.Context, synced bool) error {
	g.reconciling.Lock()
	defer g.reconciling.Unlock()
	if synced {
		g.trustClock()
	}
	is, was, err := g.databasePlace(ctx, g.deps.DB)
	var server string
	if err == nil {
		server, err = g.server(ctx, g.deps.DB)
	}
	if err == nil && (is != was || !g.knows(server)) {
		err = g.verify(ctx)
	}
	if err == nil {
		err = g.repair(ctx, synced)
	}
	if err != nil {
		return fmt.Errorf("reconcile signing records: %w", err)
	}
	return nil
}

// DiskWait returns for how long the guard has been waiting for its disk. A wait for Postgres does not count.
func (g *Guard) DiskWait() time.Duration { return g.journal.Busy() }

// summary is a record with a digest in place of its marks.
type summary struct {
	id            wire.NodeID
	reason        signing.Reason
	since, digest int64
}

func (g *Guard) summaries(ctx context.Context) ([]summary, error) {
	return store.Query[summary](ctx, g.deps.DB, statement("summaries")).Into(func(s *summary) []any {
		return []any{&s.id, &s.reason, &s.since, &s.digest}
	}).All()
}

func (g *Guard) repair(ctx context.Context, synced bool) error {
	differ, listening, err := g.compare(ctx)
	if errors.Is(err, errUnverified) {
		if err = g.verify(ctx); err == nil {
			differ, listening, err = g.compare(ctx)
		}
	}
	if err == nil && len(differ) > 0 && g.cfg.replicated() {
		differ, err = g.follow(ctx, differ)
	}
	if err == nil && len(differ) > 0 {
		err = g.update(ctx, differ, operation{decide: func(*change) error { return nil }})
	}
	if err != nil {
		return err
	}
	return g.listen(ctx, listening, synced)
}

// follow copies to the journal what other replicas have signed, and returns the identities whose rows need a repair.
// It locks no row, so that a replica whose disk is slow delays no other one.
func (g *Guard) follow(ctx context.Context, ids []wire.NodeID) (behind []wire.NodeID, err error) {
	c, err := readRows(ctx, g.deps.DB, "read_records", ids)
	if err != nil {
		return nil, err
	}
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		behind = slices.DeleteFunc(ids, func(id wire.NodeID) bool {
			at, found := c.index[id]
			if !found {
				return false
			}
			e := &c.entries[at]
			e.file = tx.Get(id)
			tx.Put(id, &e.row)
			return e.merged() == e.row
		})
		return nil
	})
	return behind, err
}

// compare returns the identities whose copies differ, and those with a key that are listening. It locks no row.
func (g *Guard) compare(ctx context.Context) (differ []wire.NodeID, listening []summary, err error) {
	rows, err := g.summaries(ctx)
	if err != nil {
		return nil, nil, err
	}
	byID := make(map[wire.NodeID]summary, len(rows))
	for _, id := range g.All() {
		byID[id] = summary{} // it differs from every record, so that each key gets a row
	}
	for _, row := range rows {
		byID[row.id] = row
	}
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		if !tx.InPlace() {
			return errUnverified
		}
		for id := range tx.Identities() {
			if _, ok := byID[id]; !ok {
				byID[id] = summary{}
			}
		}
		var marks []byte
		for id, row := range byID {
			r := tx.Get(id)
			marks = r.AppendMarks(marks[:0])
			file := summary{id, r.Reason, r.Since, digestOf(marks)}
			if file != row {
				differ = append(differ, id)
			}
			if r.State() == signing.Listening && g.HasKey(id) {
				listening = append(listening, file)
			}
		}
		return nil
	})
	return differ, listening, err
}
