package monitor

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// Each identity adds this much to the TTL of a part, because it makes that part slower to read.
	farmTTLPerIdentity     = time.Millisecond
	earningsTTLPerIdentity = 6 * time.Millisecond
	// A read of the farm is overdue after usualReadTime, and fails after readTimeout. Each identity adds to both.
	usualReadTime       = 2 * time.Second
	readTimeout         = time.Minute
	readTimePerIdentity = time.Millisecond
)

// farmState has the farm and the earnings that were last read, and the outcome of the last attempt.
type farmState struct {
	farm           *FarmView
	farmReadAt     time.Time
	earnings       *earnings
	earningsReadAt time.Time
	// precedesActivation is set if the farm was read while activation started, when no identity had a key or a lease.
	precedesActivation bool

	// farmRequest is the last request of Fresh before the attempt.
	farmRequest uint64
	farmErr     error
}

// farmRead is one read of the farm. It runs beside the refreshes, and changes only its own copy of the state.
type farmRead struct {
	farmState
	policy cachePolicy
	// health is a copy from the beginning of the read.
	health nodeHealth
	probed probeResults
	began  time.Time
	// extraTime is what the number of identities adds to the limits.
	extraTime time.Duration
	done      chan struct{}
}

func emptyFarm(n *node.Node) *FarmView {
	return newFarmView(&farmRows{network: &n.Network, schedules: n.Schedules, earnings: new(earnings)})
}

// hasFarmExpired reports whether the farm must be read again.
func (m *Monitor) hasFarmExpired(policy cachePolicy) bool {
	ttl := interval + time.Duration(len(m.farm.identities))*farmTTLPerIdentity
	isNewEpoch := m.calendar.EpochAt(m.node.Now()) != m.earnings.epoch
	isInvalid := isNewEpoch || m.farmErr != nil || m.hasActivationStartedSince()
	return isInvalid || policy.expired(m.farmReadAt, ttl)
}

func (m *Monitor) hasActivationStartedSince() bool {
	return m.precedesActivation && !m.health.isStarting(contract.ActivationService)
}

func (m *Monitor) newFarmRead(policy cachePolicy, request uint64) *farmRead {
	read := &farmRead{
		farmState: m.farmState, policy: policy, health: m.health, began: time.Now(), done: make(chan struct{}),
		extraTime: time.Duration(len(m.farm.identities)) * readTimePerIdentity,
	}
	read.farmRequest = request
	if last := m.probed.Load(); last != nil {
		read.probed = *last
	}
	return read
}

// collectFarm accepts the result of a read that has ended.
func (m *Monitor) collectFarm() {
	if m.reading == nil {
		return
	}
	select {
	case <-m.reading.done:
		m.farmState = m.reading.farmState
		m.reading = nil
	default:
	}
}

// isFarmBlocked reports whether the farm is not just slow to read, because something is seen that holds it up.
func (m *Monitor) isFarmBlocked() bool {
	isOverdue := m.reading != nil && m.reading.isOverdue()
	hasObstacle := m.health.lock != nil || m.health.rowsErr != nil
	return m.health.databaseErr != nil || isOverdue && hasObstacle
}

// whyFarmIsUnknown returns nil if the farm is as new as it should be.
func (m *Monitor) whyFarmIsUnknown() error {
	if m.farmErr != nil || m.reading == nil {
		return m.farmErr
	}
	hasUsableRows := m.farm.WasRead() && !m.hasActivationStartedSince()
	if hasUsableRows && !m.reading.isOverdue() {
		return nil
	}
	return fmt.Errorf("reading from Postgres has taken %v so far", time.Since(m.reading.began).Round(time.Second))
}

func (r *farmRead) isOverdue() bool { return time.Since(r.began) > usualReadTime+r.extraTime }

func (r *farmRead) wait(limit time.Duration) {
	select {
	case <-r.done:
	case <-time.After(limit):
	}
}

func (r *farmRead) run(ctx context.Context, n *node.Node) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout+r.extraTime)
	defer cancel()
	r.farmErr = r.readFarm(ctx, n)
	close(r.done)
}

// readFarm reads the farm, and then the earnings if they have expired too.
func (r *farmRead) readFarm(ctx context.Context, n *node.Node) error {
	rows := &farmRows{
		network: &n.Network, schedules: n.Schedules, now: n.Now(), standalone: n.Standalone, probed: r.probed,
	}
	if err := n.Snapshot(ctx, func(q store.Querier) error { return rows.read(ctx, q) }); err != nil {
		return err
	}
	identities := len(r.farm.identities)
	earningsTTL := 2*interval + time.Duration(identities)*earningsTTLPerIdentity
	earningsInvalid := n.Network.Epoch(n.CurrentLayer()) != r.earnings.epoch || len(rows.steps) != identities
	if earningsInvalid || r.policy.expired(r.earningsReadAt, earningsTTL) {
		if err := r.refreshEarnings(ctx, n, rows); err != nil {
			return err
		}
	}
	rows.earnings = r.earnings
	r.farm = newFarmView(rows)
	r.farmReadAt = time.Now()
	r.precedesActivation = r.health.isStarting(contract.ActivationService)
	return nil
}

// refreshEarnings reads the rewards and the income of the identities in rows.
func (r *farmRead) refreshEarnings(ctx context.Context, n *node.Node, rows *farmRows) error {
	next, err := readEarnings(ctx, n, r.earnings, len(rows.steps))
	if err != nil {
		return err
	}
	if err := next.readIncome(ctx, n.DB, rows); err != nil {
		return err
	}
	fetchingATXs := r.health.syncStep(next.epoch).GetStep() == stepATXs
	if fetchingATXs { // the ATXs that have not arrived yet would count as lost income
		next.income = income{}
	}
	r.earnings = next
	r.earningsReadAt = time.Now()
	return nil
}
