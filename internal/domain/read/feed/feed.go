package feed

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// ErrPositionLost means that the feed cannot continue where a reader has stopped. The next events were deleted because
// of their age, or the database has lost events that the reader has seen.
var ErrPositionLost = errors.New("the position in the feed of events is lost")

// Oldest is the position of the oldest event that is stored, whichever that is.
const Oldest = 0

// Entry is an event in the feed.
type Entry struct {
	Seq      uint64
	previous uint64
	// Body is an encoded contract.Event.
	Body []byte
}

// Read returns up to limit events from a position on. A position is Oldest, the Seq of an event, or that plus one.
func Read(ctx context.Context, q store.Querier, from uint64, limit int) ([]Entry, error) {
	entries, err := store.Query[Entry](ctx, q, statement("from"), min(from, math.MaxInt64), limit).
		Into(func(e *Entry) []any { return []any{&e.Seq, &e.previous, &e.Body} }).All()
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, errors.New("the table events.head has no row")
	}
	first := entries[0]
	continues := from == Oldest || from == first.Seq || from == first.previous+1
	if !continues {
		return nil, fmt.Errorf("%w: no stored event follows %d", ErrPositionLost, from-1)
	}
	if first.Seq == 0 {
		return nil, nil
	}
	return entries, nil
}

// Last returns the Seq of the newest event; 0 if there never was one.
func Last(ctx context.Context, q store.Querier) (uint64, error) {
	return store.Query[uint64](ctx, q, statement("last")).One()
}

// Recent returns the position from which the last n events can be read.
func Recent(ctx context.Context, q store.Querier, n int) (uint64, error) {
	return store.Query[uint64](ctx, q, statement("recent"), n).One()
}
