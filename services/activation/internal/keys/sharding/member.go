package sharding

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Member is a process that shares identities with others.
type Member struct {
	db       *store.DB
	instance string
	ttl      time.Duration
	wait     func() time.Duration
}

// New returns a member with a name that no other process has. Others take over its identities if
// its last heartbeat is older than ttl. wait returns how long after its first heartbeat it takes
// identities from earlier members.
func New(db *store.DB, instance string, ttl time.Duration, wait func() time.Duration) *Member {
	return &Member{db: db, instance: instance, ttl: ttl, wait: wait}
}

// Heartbeat renews the membership with the identities whose keys the process has, and returns those
// that it should hold. A process that is not able to work gets only those that no able one has.
func (m *Member) Heartbeat(ctx context.Context, keys []wire.NodeID, able bool) ([]wire.NodeID, error) {
	flat := make([]byte, 0, 32*len(keys))
	for i := range keys {
		flat = append(flat, keys[i][:]...)
	}
	var others []other
	var rank int
	stopped := make(map[wire.NodeID]bool)
	b := new(pgx.Batch)
	b.Queue(statement("heartbeat"),
		m.instance, flat, m.ttl.Seconds(), m.wait().Seconds(), able).QueryRow(func(row pgx.Row) error {
		var retired [][]byte
		err := row.Scan(&rank, &retired)
		for _, id := range retired {
			stopped[wire.NodeID(id)] = true
		}
		return err
	})
	b.Queue(statement("others"), m.instance).
		Query(func(rows pgx.Rows) (err error) {
			others, err = pgx.CollectRows(rows, scanOther)
			return err
		})
	if err := m.db.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("share identities: %w", err)
	}
	return m.shard(keys, rank, others, stopped), nil
}

// other is another member whose heartbeat has not expired.
type other struct {
	instance string
	rank     int
	keys     map[wire.NodeID]struct{}
}

func scanOther(row pgx.CollectableRow) (o other, err error) {
	var flat []byte
	if err = row.Scan(&o.instance, &flat, &o.rank); err != nil {
		return o, err
	}
	o.keys = make(map[wire.NodeID]struct{}, len(flat)/32)
	for ; len(flat) >= 32; flat = flat[32:] {
		o.keys[wire.NodeID(flat[:32])] = struct{}{}
	}
	return o, nil
}

func (m *Member) shard(keys []wire.NodeID, rank int, others []other, stopped map[wire.NodeID]bool) []wire.NodeID {
	mine := make([]wire.NodeID, 0, len(keys))
	for _, id := range keys {
		if !stopped[id] && m.wins(id, rank, others) {
			mine = append(mine, id)
		}
	}
	return mine
}

func (m *Member) wins(id wire.NodeID, rank int, others []other) bool {
	mine := weight(m.instance, id)
	for i := range others {
		if _, ok := others[i].keys[id]; !ok || others[i].rank > rank {
			continue
		}
		if others[i].rank < rank {
			return false
		}
		if w := weight(others[i].instance, id); bytes.Compare(w[:], mine[:]) > 0 {
			return false
		}
	}
	return true
}

func weight(instance string, id wire.NodeID) [32]byte {
	return wire.Sum(append([]byte(instance), id[:]...))
}

// Leave ends the membership, so that others take over at once.
func (m *Member) Leave(ctx context.Context) error {
	return store.Exec(ctx, m.db, statement("leave"), m.instance)
}
