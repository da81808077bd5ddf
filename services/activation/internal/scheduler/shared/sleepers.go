package shared

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/clock"
)

// Sleepers lets callers that wait for the same time share one timer. A wait reads the clock each second, and thousands
// of identities wait for days. The zero value is ready for use.
type Sleepers struct {
	waits sync.Map // of *Value[struct{}], by Unix nanoseconds
}

// Sleep is c.Sleep. All callers must pass the same clock.
func (s *Sleepers) Sleep(ctx context.Context, c clock.Clock, at time.Time) error {
	entry, _ := s.waits.LoadOrStore(at.UnixNano(), new(Value[struct{}]))
	defer s.waits.Delete(at.UnixNano()) // at worst a later caller has its own timer
	wait, _ := entry.(*Value[struct{}])
	const noCaching = 0
	_, err := wait.Get(ctx, c.Now, noCaching, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, c.Sleep(ctx, at)
	})
	return err
}
