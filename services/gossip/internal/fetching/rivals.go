package fetching

import (
	"context"
	"slices"
	"time"
)

// minOverlap is how long two late transfers of a set share the node's connection before one is ended.
const minOverlap = 20 * time.Second

// grow acquires disk for n more bytes, if necessary from transfers that are later than this one.
func (t *transfer) grow(n int64) error {
	for {
		err := t.from.disk.grow(t.file.Size(), n)
		if err == nil {
			return nil
		}
		late := t.transferToDisplace(n)
		if late == nil {
			return err
		}
		late.cancel(errCrowded)
		select {
		case <-late.done:
		case <-t.ctx.Done():
			return context.Cause(t.ctx)
		}
	}
}

// transferToDisplace returns the transfer that has been late for the longest time. It is nil if that is this one, or if
// n more bytes exceed the peer's own share.
func (t *transfer) transferToDisplace(n int64) *transfer {
	t.fetcher.mu.Lock()
	defer t.fetcher.mu.Unlock()
	if len(t.fetcher.transfers) == 0 || t.from.disk.used.Load()+n > t.from.disk.limit {
		return nil
	}
	late := slices.MinFunc(t.fetcher.transfers, func(a, b *transfer) int {
		return a.onTimeUntil.Compare(b.onTimeUntil)
	})
	if late == t || time.Now().Before(late.onTimeUntil) {
		return nil
	}
	return late
}

// rival returns the other transfer of the same set; nil if there is none. The caller holds the lock.
func (t *transfer) rival() *transfer {
	for _, other := range t.fetcher.transfers {
		sameSet := other != t && other.search == t.search
		if sameSet && other.ctx.Err() == nil {
			return other
		}
	}
	return nil
}

// endSlowerRival ends one of two late transfers of a set, because the node's own connection may be what delays both.
// The transfer that would end first wins, and the search counts as on time until that estimated end. A transfer wins
// only once, so that a liar cannot make an honest peer restart again and again. The sizes must be equal, so that a liar
// cannot win by claiming a smaller one. The caller holds the lock.
func (t *transfer) endSlowerRival(now time.Time) {
	rival := t.rival()
	if rival == nil || t.ctx.Err() != nil {
		return
	}
	bothLate := !now.Before(t.search.onTimeUntil)
	canCompare := !t.beatRival && !rival.beatRival && t.size == rival.size
	if !bothLate || !canCompare {
		return
	}
	// Both speeds are measured over the time in which the transfers have run side by side.
	overlap := min(now.Sub(t.began), now.Sub(rival.began))
	if overlap < minOverlap {
		return
	}
	winner := t
	loser := rival
	if rival.timeLeft(overlap) < t.timeLeft(overlap) {
		winner = rival
		loser = t
	}
	winner.beatRival = true
	t.search.onTimeUntil = now.Add(winner.timeLeft(overlap))
	loser.cancel(errSuperseded)
}

// timeLeft returns how long the rest takes, at the rate of the time that it has shared with its rival.
func (t *transfer) timeLeft(overlap time.Duration) time.Duration {
	left := float64(overlap) * float64(t.size-t.received) / float64(max(t.received-t.receivedAlone, 1))
	return time.Duration(min(left, float64(24*time.Hour)))
}
