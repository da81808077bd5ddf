package sharding

import (
	"bytes"
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// view stands for everything from which a shard follows.
type view struct {
	own ownRow
	// others are the members whose heartbeats have not expired.
	others []memberRow
}

func (v *view) equals(w *view) bool { return v.own == w.own && slices.Equal(v.others, w.others) }

// memberRow is a member without its identities.
type memberRow struct {
	Instance                 string
	KeysHash                 wire.Hash32
	Waiting, Unable, Stalled bool
}

type ownRow struct {
	memberRow
	// SigningRevision changes whenever an identity may have been retired.
	SigningRevision string
}

// rank orders the members that have an identity's key. The lowest rank wins.
type rank int

const (
	rankWorking rank = iota
	// rankWaiting is for a member that has just joined or returned.
	rankWaiting
	rankUnable
)

func (r *memberRow) rank() rank {
	switch {
	case r.Unable:
		return rankUnable
	case r.Waiting:
		return rankWaiting
	}
	return rankWorking
}

// other is another member with its identities.
type other struct {
	instance string
	rank     rank
	keys     map[wire.NodeID]struct{}
}

// assign computes the identities that this member should hold.
func (m *Member) assign(ctx context.Context, current view) error {
	isRetired, err := store.Set[wire.NodeID](ctx, m.db, statement("retired"))
	if err != nil {
		return err
	}
	others := make([]other, len(current.others))
	for i := range others {
		if others[i], err = m.readOther(ctx, &current.others[i]); err != nil {
			return err
		}
	}
	m.assigned = slices.DeleteFunc(slices.Clone(m.keys), func(id wire.NodeID) bool {
		return isRetired[id] || !m.wins(id, current.own.rank(), others)
	})
	m.assignedIn = current
	return nil
}

// readOther reads the identities of a member. It updates their hash in the row, since they may just have changed.
func (m *Member) readOther(ctx context.Context, row *memberRow) (other, error) {
	type keysRow struct {
		Joined []byte
		Hash   wire.Hash32
	}
	stored, err := store.Query[keysRow](ctx, m.db, statement("keys_of_member"), row.Instance).OrZero()
	if err != nil {
		return other{}, err
	}
	row.KeysHash = stored.Hash
	keys := make(map[wire.NodeID]struct{}, len(stored.Joined)/idSize)
	for rest := stored.Joined; len(rest) >= idSize; rest = rest[idSize:] {
		keys[wire.NodeID(rest)] = struct{}{}
	}
	return other{instance: row.Instance, rank: row.rank(), keys: keys}, nil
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
