package monitor

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

const (
	// interval is how often the status is read while it has clients.
	interval = time.Second
	// maxIdleTTLFactor is how many times longer the intervals may be while no client uses the snapshots.
	maxIdleTTLFactor = 10
	// heartbeat is how long Next waits at most.
	heartbeat = 3 * time.Second
)

// These limits let a status be returned within five seconds, whatever hangs. All count from the start of a refresh.
const (
	// inspectAfter is when Postgres is asked for its locks at the latest.
	inspectAfter = 2 * time.Second
	// probeTimeout is how long a service may take to reply before it is unavailable.
	probeTimeout = 3 * time.Second
	// healthTimeout includes the queries that need those replies.
	healthTimeout = 3400 * time.Millisecond
	// refreshTimeout includes the wait for the farm.
	refreshTimeout = 3700 * time.Millisecond
	// statusTimeout is how long a client of the status waits.
	statusTimeout = 4 * time.Second
)

// Monitor reads snapshots. It is safe for concurrent use.
type Monitor struct {
	node     *node.Node
	process  Process
	triage   *triage.Triage
	calendar atx.Calendar
	current  atomic.Pointer[Snapshot]
	probed   atomic.Pointer[probeResults]
	// used is notified by each client of a snapshot.
	used actor.Signal
	// urgent starts a refresh at once.
	urgent actor.Signal
	// requests counts the calls of Fresh.
	requests atomic.Uint64
	// started is closed when there is a first snapshot, and stopped when there will be no further one.
	started, stopped chan struct{}

	// Only Run uses the fields below.
	health    nodeHealth
	syncSpeed syncSpeed

	pauses       pauseWatch
	farmProblems farmProblems
	farmState
	// reading is the read of the farm that is under way, or nil.
	reading *farmRead
	// readAt has when each part of the health was last read.
	readAt map[string]time.Time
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
	// DatabaseStartErr returns why its own Postgres does not start again; may be nil.
	DatabaseStartErr func() error
}

// New returns a monitor. It does no I/O.
func New(n *node.Node, process Process) *Monitor {
	if process.Starting == nil {
		process.Starting = func() map[string]string { return nil }
	}
	return &Monitor{
		node:             n,
		process:          process,
		triage:           triage.New(process.Setup, process.Replica, n.Network.LayerDuration),
		calendar:         atx.CalendarOf(&n.Network),
		started:          make(chan struct{}),
		stopped:          make(chan struct{}),
		farmState:        farmState{farm: emptyFarm(n), earnings: new(earnings)},
		readAt:           make(map[string]time.Time),
		unavailableSince: make(map[string]time.Time),
	}
}

// Run refreshes the snapshot until ctx ends: once in each interval while it has clients, and less often without them.
func (m *Monitor) Run(ctx context.Context) error {
	defer close(m.stopped)
	if err := m.triage.Subscribe(ctx, m.node.Bus, m.node.Now); err != nil {
		return err
	}
	m.triage.NoteStart(m.node.Now())
	readers, ctx := actor.NewGroup(ctx)
	defer readers.Stop()
	// Kubernetes watches its pods itself, and their network policy admits no gateway.
	if m.process.Setup.Manager != problems.Kubernetes {
		readers.Spawn(func() { m.probeSilentWorkers(ctx) })
	}
	for policy := whileUsed; ctx.Err() == nil; {
		earliestNext := time.Now().Add(interval)
		snapshot := m.refresh(ctx, readers, policy)
		policy = m.pause(ctx, snapshot, earliestNext)
	}
	return nil
}

// pause waits until the next refresh is due, and returns its policy.
func (m *Monitor) pause(ctx context.Context, last *Snapshot, earliest time.Time) cachePolicy {
	policy, idleInterval := m.idlePolicy(last)
	due := earliest.Add(idleInterval - interval)
	if last.starting > 0 { // while services start, refresh as often as for a client
		m.used.Notify()
	}
	var farmIsRead <-chan struct{}
	if m.reading != nil {
		farmIsRead = m.reading.done
		due = earliest // only a refresh finds out why the read hangs
	}
	for {
		select {
		case <-m.used.C():
			policy = whileUsed
			due = earliest
			continue
		case <-m.urgent.C():
			policy = whileUsed
		case <-farmIsRead:
		case <-time.After(time.Until(due)):
		case <-ctx.Done():
		}
		return policy
	}
}

// idlePolicy returns the policy and the interval of the next refresh, for the case that no client appears.
func (m *Monitor) idlePolicy(last *Snapshot) (cachePolicy, time.Duration) {
	layer := m.node.Network.LayerDuration
	twiceInALayer := int(layer / 2 / interval)
	policy := cachePolicy{ttlFactor: clamp(twiceInALayer, 1, maxIdleTTLFactor)}
	pause := time.Duration(policy.ttlFactor) * interval

	// A problem must not become due because of old rows, so they are kept for longer only while no alert is pending.
	alertPending := slices.ContainsFunc(last.Alerts, func(a triage.Alert) bool { return a.MayBecomeDue })
	if alertPending {
		return policy, pause
	}
	// The services are probed more often than the farm is read, because that costs the same in a farm of any size.
	probing := contract.RepairInterval(layer) / 2
	policy.minTTL = max(probing, layer/2)
	return policy, max(pause, min(probing, layer))
}
