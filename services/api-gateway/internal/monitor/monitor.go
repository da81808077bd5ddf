package monitor

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// interval is how often the status is read while it has clients.
	interval = time.Second
	// maxIdleTTLFactor is how many times longer the intervals may be while no client uses the snapshots.
	maxIdleTTLFactor = 10
	// heartbeat is how long Next waits at most.
	heartbeat = 3 * time.Second
)

// Monitor reads snapshots. It is safe for concurrent use.
type Monitor struct {
	node     *node.Node
	process  Process
	tracker  *problems.Tracker
	reports  reports
	calendar atx.Calendar
	current  atomic.Pointer[Snapshot]
	// used is notified by each client of a snapshot.
	used actor.Signal

	// reading guards the fields below.
	reading        sync.Mutex
	health         nodeHealth
	syncSpeed      syncSpeed
	timeline       timeline
	farmProblems   farmProblems
	farm           *FarmView
	farmReadAt     time.Time
	earnings       *earnings
	earningsReadAt time.Time
	// unavailableSince has the services that are unavailable, by name.
	unavailableSince map[string]time.Time
}

// Process describes the process in which a monitor runs. All fields are optional.
type Process struct {
	Setup problems.Setup
	// Replica is the name under which it reports its own problems.
	Replica string
	// Starting returns its services that are not ready yet, with their reasons.
	Starting func() map[string]string
}

// New returns a monitor. It does no I/O.
func New(n *node.Node, process Process) *Monitor {
	if process.Starting == nil {
		process.Starting = func() map[string]string { return nil }
	}
	noEarnings := new(earnings)
	return &Monitor{
		node:             n,
		process:          process,
		timeline:         newTimeline(n.Network.LayerDuration),
		tracker:          problems.NewTracker(problems.NodeMetric),
		calendar:         atx.CalendarOf(&n.Network),
		farm:             newFarmView(&farmRows{network: &n.Network, schedules: n.Schedules, earnings: noEarnings}),
		earnings:         noEarnings,
		unavailableSince: make(map[string]time.Time),
	}
}

// Run refreshes the snapshot until ctx ends: once in each interval while it has clients, and less often without them.
func (m *Monitor) Run(ctx context.Context) error {
	if err := m.reports.subscribe(ctx, m.node); err != nil {
		return err
	}
	m.noteStart()
	policy := whileUsed
	for {
		earliestNext := time.Now().Add(interval)
		snapshot := m.refresh(ctx, policy)
		if snapshot.starting > 0 { // while services start, refresh as often as for a client
			m.used.Notify()
		}
		_ = actor.Sleep(ctx, time.Until(earliestNext)) // select checks ctx

		whileIdle, idleInterval := m.idlePolicy(snapshot)
		select {
		case <-ctx.Done():
			return nil
		case <-m.used.C():
			policy = whileUsed
		case <-time.After(idleInterval - interval):
			policy = whileIdle
		}
	}
}

// noteStart records the start of this process as a cause that has ended. The other services may have been ready first.
func (m *Monitor) noteStart() {
	m.reading.Lock()
	defer m.reading.Unlock()
	m.timeline.noteCause(newProblem(problems.ServiceStarting, contract.APIService, ""))
}

// idlePolicy returns the policy and the interval of the next refresh, for the case that no client appears.
func (m *Monitor) idlePolicy(last *Snapshot) (cachePolicy, time.Duration) {
	layer := m.node.Network.LayerDuration
	twiceInALayer := int(layer / 2 / interval)
	policy := cachePolicy{ttlFactor: clamp(twiceInALayer, 1, maxIdleTTLFactor)}

	// A problem must not become due because of old rows, so they are kept for longer only while no alert is pending.
	alertPending := slices.ContainsFunc(last.Alerts, func(a Alert) bool { return a.MayBecomeDue })
	if !alertPending {
		policy.minTTL = contract.RepairInterval(layer) / 2
	}
	stretched := time.Duration(policy.ttlFactor) * interval
	return policy, max(stretched, min(policy.minTTL, layer))
}

// Last returns the last snapshot, or nil. It neither waits nor shortens the interval.
func (m *Monitor) Last() *Snapshot { return m.current.Load() }

// Current returns the last snapshot. It waits for a new snapshot only if there is none, if a service has started since,
// or if the monitor has been idle for long.
func (m *Monitor) Current(ctx context.Context) *Snapshot {
	m.used.Notify()
	snapshot := m.lastOrFresh(ctx)
	age := m.node.Now().Sub(snapshot.Status.Time.AsTime())
	if age > maxIdleTTLFactor*interval {
		return m.awaitNewer(ctx, snapshot)
	}
	return snapshot
}

// Fresh reads all parts of a snapshot. It continues if the caller leaves, which is no failure of a service.
func (m *Monitor) Fresh(ctx context.Context) *Snapshot {
	return m.refresh(context.WithoutCancel(ctx), noCache)
}

// Complete is Fresh for callers that cannot use outdated rows. The error is Unavailable.
func (m *Monitor) Complete(ctx context.Context) (*Snapshot, error) {
	return requireDatabase(m.Fresh(ctx))
}

// RecentComplete is Recent with the error of Complete.
func (m *Monitor) RecentComplete(ctx context.Context) (*Snapshot, error) {
	return requireDatabase(m.Recent(ctx))
}

// Recent is Fresh for calls that only read. With many identities it is Current, since reading them takes many times as
// long as the rest of a call. But a client always sees the effect of the actions that have ended, at any gateway.
func (m *Monitor) Recent(ctx context.Context) *Snapshot {
	last := m.current.Load()
	if last == nil || len(last.identities) <= fewIdentities {
		return m.Fresh(ctx)
	}
	if !last.Available(Postgres) || m.actionEndedSince(ctx, last) {
		return m.Fresh(ctx)
	}
	return m.Current(ctx)
}

// actionEndedSince is also true if the audit cannot be read, because a fresh snapshot then says why.
func (m *Monitor) actionEndedSince(ctx context.Context, s *Snapshot) bool {
	ctx, cancel := m.node.Bound(ctx)
	defer cancel()
	ended, err := activation.EndedActions(ctx, m.node.DB)
	return err != nil || ended != s.rows.endedActions
}

// Next waits for a newer snapshot than last, and returns the newest. It returns last again after heartbeat, or when ctx
// ends.
func (m *Monitor) Next(ctx context.Context, last *Snapshot) *Snapshot {
	m.used.Notify()
	return m.awaitNewer(ctx, last)
}

// NextStatus is Next for a status, which may be nil. Only a live client shortens the interval.
func (m *Monitor) NextStatus(ctx context.Context, last *pb.Status, live bool) *pb.Status {
	if live {
		m.used.Notify()
	}
	snapshot := m.lastOrFresh(ctx)
	if snapshot.Status == last {
		snapshot = m.awaitNewer(ctx, snapshot)
	}
	return snapshot.Status
}

func (m *Monitor) awaitNewer(ctx context.Context, last *Snapshot) *Snapshot {
	wait, cancel := context.WithTimeout(ctx, heartbeat)
	defer cancel()
	select {
	case <-last.replaced:
	case <-wait.Done():
	}
	return m.lastOrFresh(ctx)
}

func (m *Monitor) lastOrFresh(ctx context.Context) *Snapshot {
	last := m.current.Load()
	if last == nil {
		return m.Fresh(ctx)
	}
	serviceStartedSince := last.starting > 0 && last.starting != len(m.process.Starting())
	if serviceStartedSince {
		return m.Fresh(ctx)
	}
	return last
}
