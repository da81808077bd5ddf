package syncview

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
)

// transit is the longest time from a reply to its call of Set.
const transit = 2 * time.Second

// View has the latest status of gossip. One goroutine may call Set, and any number the other methods.
type View struct {
	now    func() time.Time
	latest atomic.Pointer[report]
}

type report struct {
	contract.GossipReply
	// sent is the clock of gossip in this status, and trusted that in the last one without doubt, or else the first.
	sent, trusted clock.Mark
}

// New returns the view of a service with a clock, which is doubted until the first status.
func New(now func() time.Time) *View {
	v := &View{now: now}
	v.latest.Store(&report{GossipReply: contract.GossipReply{ClockDoubted: true}})
	return v
}

// Set stores a status that has just arrived.
func (v *View) Set(status contract.GossipReply) {
	sent := clock.MarkAt(status.Time)
	r := &report{status, sent, sent}
	if last := v.latest.Load(); status.ClockDoubted && last.ClockTolerance > 0 {
		r.trusted = last.trusted
	}
	v.latest.Store(r)
}

// OffsetHelp describes the metric of Offset.
const OffsetHelp = "Offset of the gossip service's clock from this process's clock; 0 within the tolerance."

// Offset returns by how much the clock of gossip is ahead of the service's; 0 within the tolerance.
func (v *View) Offset() time.Duration { return v.offset(v.latest.Load()) }

// CheckClock returns an error if the clock of this process differs from that of gossip, which peers have confirmed.
// Then a replica on another machine would do better. The wrong clock may well have kept the node from being synced.
func (v *View) CheckClock() error {
	r := v.latest.Load()
	if offset := v.offset(r); !r.ClockDoubted && offset != 0 {
		return fmt.Errorf("this process's clock differs from the peers' clocks by %s", offset.Round(time.Second))
	}
	return nil
}

func (v *View) offset(r *report) time.Duration {
	if r.ClockTolerance > 0 {
		if offset := r.sent.Now().Sub(v.now()); offset.Abs() > max(r.ClockTolerance, transit) {
			return offset
		}
	}
	return 0
}

// Status returns the status for the clock as it is now. So read the time first, and then the status.
func (v *View) Status() contract.GossipReply {
	r := v.latest.Load()
	status := r.GossipReply
	if offset := v.offset(r); offset != 0 {
		status.Synced = false
		status.Listening = false
		status.ClockDoubted = true
		status.ClockOffset = offset
	}
	return status
}

// Now returns the time of the clock, but without a jump ahead that peers have not confirmed.
func (v *View) Now() time.Time {
	now := v.now()
	r := v.latest.Load()
	if r.ClockTolerance > 0 {
		if trusted := r.trusted.Now(); now.Sub(trusted) > max(r.ClockTolerance, transit) {
			return trusted
		}
	}
	return now
}

// AwaitClock returns the time once the clock is not doubted, or an error if ctx ends before.
func (v *View) AwaitClock(ctx context.Context) (time.Time, error) {
	for {
		if now := v.Now(); !v.Status().ClockDoubted {
			return now, context.Cause(ctx)
		}
		if err := actor.Sleep(ctx, time.Second); err != nil {
			return time.Time{}, err
		}
	}
}
