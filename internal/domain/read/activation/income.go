package activation

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// EpochWeight has the sums over all ATXs of a target epoch.
type EpochWeight struct {
	Target        wire.EpochID
	Weight, Units float64
}

// EpochWeights reads the sums of a target epoch and of all later epochs, ascending.
func EpochWeights(ctx context.Context, q store.Querier, from wire.EpochID) ([]EpochWeight, error) {
	return store.Query[EpochWeight](ctx, q, statement("epoch_weights"), from).All()
}

// LocalATX is an ATX of a local identity.
type LocalATX struct {
	Node          wire.NodeID
	Target        wire.EpochID
	Weight, Ticks uint64
}

// LocalATXs reads at most some of the newest ATXs of each local identity, in any order.
func LocalATXs(ctx context.Context, q store.Querier, each int) ([]LocalATX, error) {
	return store.Query[LocalATX](ctx, q, statement("local_atxs"), each).All()
}

// PoetRound is a valid proof that a PoET returned.
type PoetRound struct {
	Poet   string
	Target wire.EpochID
	Ticks  uint64
}

// PoetRounds reads the rounds for a target epoch and all later epochs: the newest first, then by ticks.
func PoetRounds(ctx context.Context, q store.Querier, from wire.EpochID) ([]PoetRound, error) {
	return store.Query[PoetRound](ctx, q, statement("poet_rounds"), from).All()
}

// Interruption is a time in which an identity could not work on ATXs. One that lasts ends in the far future.
type Interruption struct {
	Node wire.NodeID
	// Cause is halted, stopped or data_missing.
	Cause        string
	Began, Ended time.Time
}

// Interruptions reads the interruptions that had not ended at a time, in any order.
func Interruptions(ctx context.Context, q store.Querier, since time.Time) ([]Interruption, error) {
	return store.Query[Interruption](ctx, q, statement("interruptions"), since).All()
}

// MissedATX is a publish epoch for which an identity has no ATX. Closes is the end of its registration.
type MissedATX struct {
	Node    wire.NodeID
	Publish wire.EpochID
	Closes  time.Time
}

// ReachedStep is a step that an identity has begun; empty if there is none.
type ReachedStep struct {
	Step   Step
	Failed bool
}

// LastSteps is how far an identity came with a missed ATX.
type LastSteps struct {
	// Begun is set if the identity has worked on that ATX or on an earlier one.
	Begun bool
	// Own is the last step for that ATX. Earlier is the step for the ATX before it when the registration closed.
	Own, Earlier ReachedStep
}

// LastStepsOf reads the last steps for each missed ATX, in their order.
func LastStepsOf(ctx context.Context, q store.Querier, missed []MissedATX) ([]LastSteps, error) {
	return store.Query[LastSteps](ctx, q, statement("last_steps"),
		slicesx.Map(missed, func(m *MissedATX) []byte { return m.Node[:] }),
		slicesx.Map(missed, func(m *MissedATX) int64 { return int64(m.Publish) }),
		slicesx.Map(missed, func(m *MissedATX) time.Time { return m.Closes })).
		IntoNamed((*LastSteps).columns).
		All()
}

func (s *LastSteps) columns() store.Columns {
	return store.Columns{
		"begun":          &s.Begun,
		"own_step":       &s.Own.Step,
		"own_failed":     &s.Own.Failed,
		"earlier_step":   &s.Earlier.Step,
		"earlier_failed": &s.Earlier.Failed,
	}
}
