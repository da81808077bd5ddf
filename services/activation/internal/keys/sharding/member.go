package sharding

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Member is a process that shares identities with others. It is not safe for concurrent use.
type Member struct {
	db       *store.DB
	instance string
	holder   string
	wait     func() time.Duration

	keys     []wire.NodeID
	keysHash wire.Hash32
	// assigned is the shard that follows from the view assignedIn.
	assigned   []wire.NodeID
	assignedIn view
}

// New returns a member with a name that no other process has. Others take over its identities when the heartbeat of
// the lease holder with the given ID expires. wait returns how long after joining it takes identities from earlier
// members.
func New(db *store.DB, instance, holder string, wait func() time.Duration) *Member {
	return &Member{db: db, instance: instance, holder: holder, wait: wait, keysHash: sha256.Sum256(nil)}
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

// Assignment is the result of Announce.
type Assignment struct {
	// Identities are those that the member should hold, in the order of its keys. They must not be changed.
	Identities []wire.NodeID
	// HasSuccessor is set if another member is Able.
	HasSuccessor bool
}

// Announce publishes the member's condition, and the identities whose keys it has. While these, their order and the
// other members stay the same, it writes nothing, and reads no identity.
func (m *Member) Announce(ctx context.Context, keys []wire.NodeID, condition Condition) (Assignment, error) {
	if !slices.Equal(keys, m.keys) {
		m.keys = slices.Clone(keys)
		m.keysHash = sha256.Sum256(join(keys))
	}
	current, err := m.update(ctx, condition)
	if store.NotFound(err) {
		current, err = m.updateWithKeys(ctx, condition)
	}
	if err == nil && !current.equals(&m.assignedIn) {
		err = m.assign(ctx, current)
	}
	if err != nil {
		return Assignment{}, fmt.Errorf("share identities: %w", err)
	}
	isAble := func(other memberRow) bool { return !other.Unable && !other.Stalled }
	return Assignment{Identities: m.assigned, HasSuccessor: slices.ContainsFunc(current.others, isAble)}, nil
}

// update updates the member's row. It finds no row unless the member's keys are stored.
func (m *Member) update(ctx context.Context, condition Condition) (current view, err error) {
	current.own, err = store.Query[ownRow](ctx, m.db, statement("announce"), pgx.StrictNamedArgs{
		"instance":     m.instance,
		"keys_hash":    m.keysHash,
		"holder":       m.holder,
		"wait_seconds": m.wait().Seconds(),
		"able":         condition != Unable,
		"stalled":      condition == Stalled,
	}).One()
	if err != nil {
		return current, err
	}
	current.others, err = store.Query[memberRow](ctx, m.db, statement("others"), m.instance).All()
	return current, err
}

func (m *Member) updateWithKeys(ctx context.Context, condition Condition) (view, error) {
	if err := store.Exec(ctx, m.db, statement("store_keys"), m.instance, join(m.keys), m.holder); err != nil {
		return view{}, err
	}
	return m.update(ctx, condition)
}

const idSize = len(wire.NodeID{})

// join returns identities as a member's row has them: without separators.
func join(ids []wire.NodeID) []byte {
	joined := make([]byte, 0, idSize*len(ids))
	for i := range ids {
		joined = append(joined, ids[i][:]...)
	}
	return joined
}

// Leave ends the membership, so that others take over at once.
func (m *Member) Leave(ctx context.Context) error {
	return m.db.ExecEvenIfReplaced(ctx, statement("leave"), m.instance)
}
