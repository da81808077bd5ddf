package monitor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// interval is how often the status is read while a page is open.
	interval = time.Second
	// maxIdleFactor stretches all intervals while no client uses the snapshots. It is less where that is needed for
	// two snapshots in a layer.
	maxIdleFactor = 10
	// Each identity stretches the intervals of the parts that grow with their number.
	inventoryPause = time.Millisecond
	earningsPause  = 6 * time.Millisecond
	// readTimeout bounds the reading of these parts.
	readTimeout = time.Minute
	// heartbeat is how long Next waits at most.
	heartbeat = 3 * time.Second
)

// Snapshot is the state of the node at one time. Neither it nor its messages may be changed.
type Snapshot struct {
	Status *pb.Status
	*Inventory
	// Alerts has the problems of the status.
	Alerts []Alert
	// replaced is closed when there is a newer snapshot.
	replaced chan struct{}
	// starting is how many services were starting.
	starting int
}

// Monitor reads snapshots. It is safe for concurrent use.
type Monitor struct {
	node     *node.Node
	starting func() map[string]string
	tracker  *problems.Tracker
	reports  reports
	calendar atx.Calendar
	current  atomic.Pointer[Snapshot]
	// used is notified by each client of a snapshot.
	used actor.Signal

	// reading guards the fields below.
	reading                 sync.Mutex
	vitals                  vitals
	pace                    pace
	earnings                *earnings
	inventory               *Inventory
	earningsAt, inventoryAt time.Time
	unavailable             map[string]time.Time
}

// New returns a monitor. It does no I/O. starting is that of the gateway's Deps.
func New(n *node.Node, starting func() map[string]string) *Monitor {
	if starting == nil {
		starting = func() map[string]string { return nil }
	}
	m := &Monitor{
		node: n, starting: starting, calendar: atx.CalendarOf(&n.Network), earnings: new(earnings),
		unavailable: make(map[string]time.Time), tracker: problems.NewTracker(problems.NodeMetric),
	}
	m.inventory = newInventory(&facts{network: &n.Network, schedules: n.Schedules, earnings: m.earnings})
	return m
}

// Run updates the snapshot of Current until ctx ends.
func (m *Monitor) Run(ctx context.Context) error {
	if err := m.reports.subscribe(ctx, m.node); err != nil {
		return err
	}
	layer := m.node.Network.LayerDuration
	idleFactor := min(max(int(layer/2/interval), 1), maxIdleFactor)
	for factor, rest := 1, time.Duration(0); ; {
		next := time.Now().Add(interval)
		s := m.refresh(ctx, factor, rest)
		if s.starting > 0 {
			m.used.Notify()
		}
		// A problem must not become due by old facts, so the monitor rests only while none waits for that.
		rest = 0
		if !slices.ContainsFunc(s.Alerts, func(a Alert) bool { return !a.Due }) {
			rest = contract.RepairInterval(layer) / 2
		}
		_ = actor.Sleep(ctx, time.Until(next)) // select checks ctx
		select {
		case <-ctx.Done():
			return nil
		case <-m.used.C():
			factor = 1
			rest = 0
		case <-time.After(max(time.Duration(idleFactor)*interval, min(rest, layer)) - interval):
			factor = idleFactor
		}
	}
}

// Current returns the last snapshot. It waits only for the first one, and for the first after a service has started or
// the monitor has rested.
func (m *Monitor) Current(ctx context.Context) *Snapshot {
	m.used.Notify()
	s := m.last(ctx)
	if m.node.Now().Sub(s.Status.Time.AsTime()) > maxIdleFactor*interval {
		return m.next(ctx, s)
	}
	return s
}

// Last returns the last snapshot, or nil. It neither waits nor shortens the interval.
func (m *Monitor) Last() *Snapshot { return m.current.Load() }

func (m *Monitor) last(ctx context.Context) *Snapshot {
	if s := m.current.Load(); s != nil && (s.starting == 0 || s.starting == len(m.starting())) {
		return s
	}
	return m.Fresh(ctx)
}

// Next waits for a newer snapshot than last, and returns the newest. It returns last again after
// heartbeat, or when ctx ends.
func (m *Monitor) Next(ctx context.Context, last *Snapshot) *Snapshot {
	m.used.Notify()
	return m.next(ctx, last)
}

// NextStatus is Next for a status, which may be nil. Unless the client is live, it does not shorten the interval.
func (m *Monitor) NextStatus(ctx context.Context, last *pb.Status, live bool) *pb.Status {
	if live {
		m.used.Notify()
	}
	now := m.last(ctx)
	if now.Status == last {
		now = m.next(ctx, now)
	}
	return now.Status
}

func (m *Monitor) next(ctx context.Context, last *Snapshot) *Snapshot {
	wait, cancel := context.WithTimeout(ctx, heartbeat)
	defer cancel()
	select {
	case <-last.replaced:
	case <-wait.Done():
	}
	return m.last(ctx)
}

// Fresh reads a snapshot. It continues if the caller leaves, which is no failure of a service.
func (m *Monitor) Fresh(ctx context.Context) *Snapshot {
	return m.refresh(context.WithoutCancel(ctx), 0, 0)
}

// Recent is Fresh for calls that only read. With many identities it is Current, since reading them takes many times as
// long as the rest of a call, unless an action has ended since at any gateway.
func (m *Monitor) Recent(ctx context.Context) *Snapshot {
	last := m.current.Load()
	if last == nil || len(last.identities) <= fewIdentities || !last.Available(Postgres) || m.actedSince(ctx, last) {
		return m.Fresh(ctx)
	}
	return m.Current(ctx)
}

// actedSince is also true if the audit cannot be read: a fresh snapshot then says why.
func (m *Monitor) actedSince(ctx context.Context, s *Snapshot) bool {
	ctx, cancel := m.node.Bound(ctx)
	defer cancel()
	actions, err := activation.EndedActions(ctx, m.node.DB)
	return err != nil || actions != s.facts.actions
}

// refresh reads the status, and the parts that are older than their intervals times a factor, and than rest.
func (m *Monitor) refresh(ctx context.Context, factor int, rest time.Duration) *Snapshot {
	m.reading.Lock()
	defer m.reading.Unlock()
	m.vitals.starting = m.starting() // first: a service that is not among them has its rows
	m.vitals.read(ctx, m.node)
	if m.vitals.database == nil {
		m.vitals.database = errors.Join(m.vitals.readBalance(ctx, m.node.DB), m.vitals.readATXs(ctx, m.node),
			m.readParts(ctx, factor, rest))
	}
	s := &Snapshot{Inventory: m.inventory, replaced: make(chan struct{}), starting: len(m.vitals.starting)}
	s.Status, s.Alerts = m.status(m.node.Now())
	if ctx.Err() != nil { // the gateway stops, so the errors are not those of other services
		return s
	}
	if last := m.current.Swap(s); last != nil {
		close(last.replaced)
	}
	return s
}

func (m *Monitor) readParts(ctx context.Context, factor int, rest time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	identities := len(m.inventory.identities)
	due := func(last time.Time, least, each time.Duration) bool {
		return time.Since(last) >= max(time.Duration(factor)*(least+time.Duration(identities)*each), rest)-interval/2
	}
	newEpoch := m.calendar.EpochAt(m.node.Now()) != m.earnings.epoch
	if !newEpoch && !due(m.inventoryAt, interval, inventoryPause) {
		return nil
	}
	f := &facts{network: &m.node.Network, schedules: m.node.Schedules, now: m.node.Now()}
	if err := m.node.Snapshot(ctx, func(q store.Querier) error { return f.read(ctx, q) }); err != nil {
		return err
	}
	if newEpoch || len(f.steps) != identities || due(m.earningsAt, 2*interval, earningsPause) {
		next, err := readEarnings(ctx, m.node, m.earnings, len(f.steps))
		if err == nil {
			err = next.readIncome(ctx, m.node.DB, f)
		}
		if err != nil {
			return err
		}
		if m.vitals.syncStep(next.epoch).GetStep() == stepATXs { // ATXs that are not fetched yet are not lost
			next.income = income{}
		}
		m.earnings = next
		m.earningsAt = time.Now()
	}
	f.earnings = m.earnings
	m.inventory = newInventory(f)
	m.inventoryAt = time.Now()
	return nil
}

// stamp returns nil for nil.
func stamp(t *time.Time) *timestamppb.Timestamp {
	if t == nil {
		return nil
	}
	return timestamppb.New(*t)
}

// Window returns at most limit elements from offset on.
func Window[T any](all []T, offset, limit uint32) []T {
	all = all[min(len(all), int(offset)):]
	return all[:min(len(all), int(limit))]
}
