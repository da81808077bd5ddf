package replay

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Clock is the clock of the services. It only changes when it is set, and never goes back. The
// zero value is 1970.
type Clock struct{ now atomic.Int64 }

// Now returns the clock's time.
func (c *Clock) Now() time.Time { return time.Unix(0, c.now.Load()).UTC() }

// Set advances the clock to t; an earlier t is ignored.
func (c *Clock) Set(t time.Time) {
	for ns := t.UnixNano(); ; {
		old := c.now.Load()
		if ns <= old || c.now.CompareAndSwap(old, ns) {
			return
		}
	}
}

// Arrivals has the times at which the other node received the ATXs that are being submitted,
// for activation.
type Arrivals struct{ at sync.Map }

// Received returns when an ATX was received, if the source has that.
func (a *Arrivals) Received(id wire.ATXID) (time.Time, bool) {
	v, _ := a.at.Load(id)
	t, ok := v.(time.Time)
	return t, ok
}
