package activation

import (
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Cause is why an identity has missed an ATX. The API shows these values.
type Cause string

// The causes. The first three are those of an Interruption.
const (
	Halted             Cause = "halted"
	Stopped            Cause = "stopped"
	DataMissing        Cause = "data_missing"
	NodeDown           Cause = "node_down"
	RegistrationMissed Cause = "registration_missed"
	NoPoetProof        Cause = "no_poet_proof"
	LateProof          Cause = "late_proof"
	NotPublished       Cause = "not_published"
)

// MissedATX is a publish epoch in which an identity could not publish. An ATX from another node may still arrive.
type MissedATX struct {
	Node    wire.NodeID
	Publish wire.EpochID
	Cause   Cause
}

// MissedATXs reads the missed ATXs in a range of publish epochs, of one identity, or of all if node is nil.
func MissedATXs(ctx context.Context, q store.Querier, from, to wire.EpochID, node []byte) ([]MissedATX, error) {
	return store.Query[MissedATX](ctx, q, statement("missed_atxs"), from, to, node).All()
}

// Interruption is a time in which an identity could not work on ATXs. One that lasts ends in the far future.
type Interruption struct {
	Node         wire.NodeID
	Cause        Cause
	Began, Ended time.Time
}

// Interruptions reads the interruptions that had not ended at a time, by identity.
func Interruptions(ctx context.Context, q store.Querier, since time.Time) (map[wire.NodeID][]Interruption, error) {
	rows, err := store.Query[Interruption](ctx, q, statement("interruptions"), since).All()
	byNode := make(map[wire.NodeID][]Interruption)
	for _, row := range rows {
		byNode[row.Node] = append(byNode[row.Node], row)
	}
	return byNode, err
}

// WasInterrupted reports whether an interruption with a cause overlaps the time between from and to.
func WasInterrupted(all []Interruption, cause Cause, from, to time.Time) bool {
	return slices.ContainsFunc(all, func(i Interruption) bool {
		return i.Cause == cause && i.Began.Before(to) && i.Ended.After(from)
	})
}

// DueATX is a publish epoch of an identity. Closes is the end of its registration.
type DueATX struct {
	Node    wire.NodeID
	Publish wire.EpochID
	Closes  time.Time
}

// ReachedStep is a step that an identity has begun. Step is empty if there is none.
type ReachedStep struct {
	Step   Step
	Began  time.Time
	Failed bool
}

// UnexplainedATX is how far an identity came with an ATX that it has not published.
type UnexplainedATX struct {
	Node    wire.NodeID
	Publish wire.EpochID
	// Own is the last step for that ATX. Earlier is the step for the ATX before it when the registration closed.
	Own, Earlier ReachedStep
	// Newest is when the identity began its latest step for any recent ATX.
	Newest time.Time
}

// UnexplainedATXs reads those of some ATXs that are neither published nor stored as missed. It leaves out the epochs
// before an identity began to work on ATXs.
func UnexplainedATXs(ctx context.Context, q store.Querier, due []DueATX) ([]UnexplainedATX, error) {
	return store.Query[UnexplainedATX](ctx, q, statement("unexplained_atxs"),
		slicesx.Map(due, func(d *DueATX) []byte { return d.Node[:] }),
		slicesx.Map(due, func(d *DueATX) int64 { return int64(d.Publish) }),
		slicesx.Map(due, func(d *DueATX) time.Time { return d.Closes })).
		IntoNamed((*UnexplainedATX).columns).
		All()
}

func (u *UnexplainedATX) columns() store.Columns {
	return store.Columns{
		"node": &u.Node, "publish": &u.Publish, "newest": &u.Newest,
		"own_step": &u.Own.Step, "own_began": &u.Own.Began, "own_failed": &u.Own.Failed,
		"earlier_step": &u.Earlier.Step, "earlier_began": &u.Earlier.Began, "earlier_failed": &u.Earlier.Failed,
	}
}
