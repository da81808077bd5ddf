package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Batcher sends many statements in one round trip: a *store.DB, a connection or
// a transaction.
type Batcher interface {
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// Loader collects queries. Their callbacks run during Run, for rows that exist; an empty list of
// keys is no query. A Loader is used once.
type Loader struct {
	batch pgx.Batch
	heads *Heads
}

// NewLoader returns a loader that reads the heads before everything else, so that rows it misses
// are above them.
func NewLoader() *Loader {
	l := &Loader{heads: new(Heads)}
	// A plan that was cached while the tables were empty would scan them sequentially for ever.
	l.batch.Queue(statement("plan"))
	l.batch.Queue(statement("heads")).QueryRow(func(row pgx.Row) error {
		return row.Scan(&l.heads.ATXs, &l.heads.Malicious)
	})
	return l
}

// Run sends all queries and returns the heads as they were before.
func (l *Loader) Run(ctx context.Context, db Batcher) (Heads, error) {
	if err := db.SendBatch(ctx, &l.batch).Close(); err != nil {
		return Heads{}, fmt.Errorf("load rows: %w", err)
	}
	return *l.heads, nil
}

// always is the number of keys for a statement that has no list of keys, so that query never skips it.
const always = 1

// query queues a statement about n keys, unless there are none. It reads each row into the same targets.
func (l *Loader) query(name string, n int, into []any, each func(), args ...any) {
	if n == 0 {
		return
	}
	l.batch.Queue(statement(name), args...).Query(func(rows pgx.Rows) error {
		if _, err := pgx.ForEachRow(rows, into, func() error { each(); return nil }); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
}

// queryByName queues a statement about some keys, unless there are none. It reads the columns of each row into the
// fields of T that have their names.
func queryByName[T, K any](l *Loader, name string, keys []K, each func(*T)) {
	if len(keys) == 0 {
		return
	}
	l.batch.Queue(statement(name), keys).Query(func(rows pgx.Rows) error {
		all, err := pgx.CollectRows(rows, pgx.RowToAddrOfStructByName[T])
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		for _, row := range all {
			each(row)
		}
		return nil
	})
}

// ATXs reads the rows of ATXs.
func (l *Loader) ATXs(ids []wire.ATXID, each func(*atx.Row)) { queryByName(l, "load_atxs", ids, each) }

// Blobs reads ATXs as they were received. The ATXs of a checkpoint have no blobs.
func (l *Loader) Blobs(ids []wire.ATXID, each func(wire.ATXID, []byte)) {
	var blob []byte
	var id wire.ATXID
	l.query("load_blobs", len(ids), []any{&id, &blob}, func() { each(id, append([]byte(nil), blob...)) }, ids)
}

// Units reads the units that the identities in ATXs declared.
func (l *Loader) Units(ids []wire.ATXID, each func(NodeATX, uint32)) {
	var key NodeATX
	var units uint32
	l.query("load_units", len(ids), []any{&key.ATX, &key.Node, &units}, func() { each(key, units) }, ids)
}

// Posts reads the shares of ATXs, each ATX's in its order.
func (l *Loader) Posts(ids []wire.ATXID, each func(wire.ATXID, atx.Post)) {
	type row struct {
		atx.Post
		ATX wire.ATXID
	}
	queryByName(l, "load_posts", ids, func(r *row) { each(r.ATX, r.Post) })
}

// Commitments reads the commitment of each identity's newest ATX with one, and
// that ATX's publish epoch.
func (l *Loader) Commitments(nodes []wire.NodeID, each func(wire.NodeID, wire.EpochID, wire.ATXID)) {
	var of NodeEpoch
	var id wire.ATXID
	l.query("load_commitments", len(nodes), []any{&of.Node, &of.Epoch, &id}, func() { each(of.Node, of.Epoch, id) },
		nodes)
}

// Signed reads the first ATX that an identity signed for an epoch.
func (l *Loader) Signed(q []NodeEpoch, each func(NodeEpoch, wire.ATXID)) {
	l.byNodeEpoch("load_signed", q, each)
}

// Posted reads the first ATX with a PoST proof of an identity in an epoch.
func (l *Loader) Posted(q []NodeEpoch, each func(NodeEpoch, wire.ATXID)) {
	l.byNodeEpoch("load_posted", q, each)
}

func (l *Loader) byNodeEpoch(name string, q []NodeEpoch, each func(NodeEpoch, wire.ATXID)) {
	var key NodeEpoch
	var id wire.ATXID
	nodes, epochs := splitNodeEpochs(q)
	l.query(name, len(q), []any{&key.Node, &key.Epoch, &id}, func() { each(key, id) }, nodes, epochs)
}

func splitNodeEpochs(q []NodeEpoch) (nodes [][]byte, epochs []int64) {
	nodes = make([][]byte, len(q))
	epochs = make([]int64, len(q))
	for i := range q {
		nodes[i] = q[i].Node[:]
		epochs[i] = int64(q[i].Epoch)
	}
	return nodes, epochs
}

// Last reads the newest ATX with a PoST proof of an identity before an epoch, and its publish
// epoch.
func (l *Loader) Last(q []NodeEpoch, each func(NodeEpoch, wire.EpochID, wire.ATXID)) {
	var key NodeEpoch
	var last ATXEpoch
	nodes, epochs := splitNodeEpochs(q)
	l.query("load_last", len(q), []any{&key.Node, &key.Epoch, &last.Epoch, &last.ATX},
		func() { each(key, last.Epoch, last.ATX) }, nodes, epochs)
}

// Poets reads the columns of PoET proofs that ATX validation needs.
func (l *Loader) Poets(refs []wire.PoetProofRef, each func(wire.PoetProofRef, atx.PoetProof)) {
	var ref wire.PoetProofRef
	var p atx.PoetProof
	l.query("load_poets", len(refs), []any{&ref, &p.Leaves, &p.Statement}, func() { each(ref, p) }, refs)
}

// PoetRefs reads which PoET proofs are stored.
func (l *Loader) PoetRefs(refs []wire.PoetProofRef, each func(wire.PoetProofRef)) {
	l.Poets(refs, func(ref wire.PoetProofRef, _ atx.PoetProof) { each(ref) })
}

// Touched calls found if an ATX that was stored since some heads has one of the ids, or may concern one of the nodes.
func (l *Loader) Touched(since Heads, ids []wire.ATXID, nodes []wire.NodeID, found func()) {
	l.query("touched", len(nodes), nil, found, since.ATXs, ids, nodes)
}
