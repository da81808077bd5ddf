package lease_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const reluctance = 4 * ttl

// replica requests one lease. While it is broken, it misses its duty whenever it has that lease.
type replica struct {
	*lease.Holder
	broken, leads bool
	acquisitions  int
}

func newReplica(t *testing.T, db *store.DB, name string, clock lease.Clock) *replica {
	r := new(replica)
	var err error
	r.Holder, err = lease.New(db, lease.Config{
		Process:    lease.Process{Replica: name, LeaseTTL: ttl, LeaseClock: clock},
		Reluctance: reluctance,
		Changed: func(c lease.Change) {
			r.leads = c.Event == lease.Acquired
			if r.leads {
				r.acquisitions++
			}
		},
		Missed: func() error {
			if r.broken && r.leads {
				return errors.New("no block")
			}
			return nil
		},
	}, nil)
	require.NoError(t, err)
	r.Request("leader")
	require.NoError(t, r.Renew(t.Context()))
	return r
}

func (r *replica) isTrusted() bool { return r.Held() == 1 }

// renewFor lets replicas renew for some time. At no moment may two of them trust the lease.
func renewFor(t *testing.T, clock *clocktest.Manual, d time.Duration, replicas ...*replica) {
	t.Helper()
	for range d / renewal {
		clock.Advance(renewal)
		for _, r := range replicas {
			require.NoError(t, r.Renew(t.Context()))
			require.False(t, len(replicas) == 2 && replicas[0].isTrusted() && replicas[1].isTrusted())
		}
	}
}

func TestOffer_AHolderThatMissesItsDutyYields(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	first := newReplica(t, db, "a", clock)
	second := newReplica(t, db, "b", clock)
	first.broken = true
	renewFor(t, clock, renewal, first, second)
	require.True(t, second.isTrusted())

	renewFor(t, clock, 2*reluctance, first, second)
	require.Equal(t, 1, first.acquisitions, "the successor works, so it stays")

	first.broken = false
	second.broken = true
	renewFor(t, clock, renewal, second, first)
	require.True(t, first.isTrusted(), "an old fault does not count")
}

func TestOffer_WithoutASuccessorTheTermGoesOn(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	only := newReplica(t, db, "a", clock)
	only.broken = true
	trusted := 0
	for range 20 {
		renewFor(t, clock, renewal, only)
		if only.isTrusted() {
			trusted++
		}
	}
	require.Equal(t, 16, trusted)
	require.Equal(t, 1, only.acquisitions)
}

func TestOffer_ReplicasThatFailAlikeDoNotFlap(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	first := newReplica(t, db, "a", clock)
	second := newReplica(t, db, "b", clock)
	first.broken = true
	second.broken = true
	renewFor(t, clock, reluctance, first, second)
	require.Equal(t, []int{1, 1}, []int{first.acquisitions, second.acquisitions}, "each has had its chance")

	// Each waits for 1, 2 and 4 times the reluctance. So the lease moves at 1, 2, 4, 6, 10 and 14 times the reluctance.
	renewFor(t, clock, 12*reluctance, first, second)
	require.Equal(t, []int{4, 3}, []int{first.acquisitions, second.acquisitions})
}

func TestOffer_AReluctantReplicaSucceedsADeadOne(t *testing.T) {
	t.Parallel()
	db, clock := newDatabase(t)
	first := newReplica(t, db, "a", clock)
	second := newReplica(t, db, "b", clock)
	first.broken = true
	renewFor(t, clock, 2*renewal, first, second)
	first.broken = false
	renewFor(t, clock, 2*ttl, first)
	require.True(t, first.isTrusted())
}
