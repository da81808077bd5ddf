package sharding

import (
	"bytes"
	"context"
	"fmt"
	"slices"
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

// Condition is how well a member works.
type Condition int

// Conditions.
const (
	Able Condition = iota
	// Stalled: its identities make no progress. That may be the fault of a PoET, so the member keeps them.
	Stalled
	// Unable: it gets only the identities that no other member has.
	Unable
)

// Assignment is the result of a heartbeat.
type Assignment struct {
	// Identities are those that the member should hold.
	Identities []wire.NodeID
	// HasSuccessor is set if another member is Able.
	HasSuccessor bool
}

// Heartbeat renews the membership with the identities whose keys the process has.
func (m *Member) Heartbeat(ctx context.Context, keys []wire.NodeID, condition Condition) (Assignment, error) {
	joinedKeys := make([]byte, 0, idSize*len(keys))
	for i := range keys {
		joinedKeys = append(joinedKeys, keys[i][:]...)
	}
	var waiting, unable bool
	var retired []wire.NodeID
	var others []other
	batch := new(pgx.Batch)
	batch.Queue(statement("heartbeat"), pgx.StrictNamedArgs{
		"instance":     m.instance,
		"identities":   joinedKeys,
		"ttl_seconds":  m.ttl.Seconds(),
		"wait_seconds": m.wait().Seconds(),
		"able":         condition != Unable,
		"stalled":      condition == Stalled,
	}).QueryRow(func(row pgx.Row) error { return row.Scan(&waiting, &unable, &retired) })
	batch.Queue(statement("others"), m.instance).Query(func(rows pgx.Rows) (err error) {
		others, err = pgx.CollectRows(rows, scanOther)
		return err
	})
	if err := m.db.SendBatch(ctx, batch).Close(); err != nil {
		return Assignment{}, fmt.Errorf("share identities: %w", err)
	}
	return Assignment{
		Identities:   m.shard(keys, rankOf(waiting, unable), others, retired),
		HasSuccessor: slices.ContainsFunc(others, func(o other) bool { return o.rank != rankUnable && !o.stalled }),
	}, nil
}

const idSize = len(wire.NodeID{})

// rank orders the members that have an identity's key. The lowest rank wins.
type rank int

const (
	rankWorking rank = iota
	// rankWaiting is for a member that has just joined or returned.
	rankWaiting
	rankUnable
)

func rankOf(waiting, unable bool) rank {
	switch {
	case unable:
		return rankUnable
	case waiting:
		return rankWaiting
	}
	return rankWorking
}

// other is another member whose heartbeat has not expired.
type other struct {
	instance string
	rank     rank
	stalled  bool
	keys     map[wire.NodeID]struct{}
}

// memberRow is a row of the statement others.
type memberRow struct {
	Instance string
	// Identities are joined without separators.
	Identities               []byte
	Waiting, Unable, Stalled bool
}

func scanOther(row pgx.CollectableRow) (other, error) {
	stored, err := pgx.RowToStructByName[memberRow](row)
	if err != nil {
		return other{}, err
	}
	member := other{instance: stored.Instance, rank: rankOf(stored.Waiting, stored.Unable), stalled: stored.Stalled}
	joinedKeys := stored.Identities
	member.keys = make(map[wire.NodeID]struct{}, len(joinedKeys)/idSize)
	for ; len(joinedKeys) >= idSize; joinedKeys = joinedKeys[idSize:] {
		member.keys[wire.NodeID(joinedKeys)] = struct{}{}
	}
	return member, nil
}

// shard returns the identities that this member should hold.
func (m *Member) shard(keys []wire.NodeID, rank rank, others []other, retired []wire.NodeID) []wire.NodeID {
	isRetired := make(map[wire.NodeID]bool, len(retired))
	for _, id := range retired {
		isRetired[id] = true
	}
	mine := make([]wire.NodeID, 0, len(keys))
	for _, id := range keys {
		if !isRetired[id] && m.wins(id, rank, others) {
			mine = append(mine, id)
		}
	}
	return mine
}

// wins reports whether no other member with the identity's key has a lower rank, or the same rank and a higher weight.
func (m *Member) wins(id wire.NodeID, rank rank, others []other) bool {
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
