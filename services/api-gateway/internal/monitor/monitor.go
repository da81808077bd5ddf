package monitor

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/problems"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// interval is how often the status is read while a page is open.
	interval = time.Second
	// idleFactor stretches all intervals once no page was shown for idleAfter.
	idleFactor = 5
	idleAfter  = time.Minute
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
	watched  atomic.Int64 // Unix seconds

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
	m.inventory = newInventory(&facts{network: &n.Network, calendar: m.calendar, earnings: m.earnings})
	return m
}

// Run updates the snapshot of Current until ctx ends.
func (m *Monitor) Run(ctx context.Context) error {
	if err := m.reports.subscribe(ctx, m.node); err != nil {
		return err
	}
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for n := 0; ; n++ {
		if time.Since(time.Unix(m.watched.Load(), 0)) < idleAfter {
			m.refresh(ctx, 1)
		} else if n%idleFactor == 0 {
			m.refresh(ctx, idleFactor)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// Current returns the last snapshot. It waits only for the first one, and for the first after a service has started.
func (m *Monitor) Current(ctx context.Context) *Snapshot {
	m.watched.Store(time.Now().Unix())
	if s := m.current.Load(); s != nil && (s.starting == 0 || s.starting == len(m.starting())) {
		return s
	}
	return m.Fresh(ctx)
}

// Next waits for a newer snapshot than last, and returns the newest. It returns last again after
// heartbeat, or when ctx ends.
func (m *Monitor) Next(ctx context.Context, last *Snapshot) *Snapshot {
	wait, cancel := context.WithTimeout(ctx, heartbeat)
	defer cancel()
	select {
	case <-last.replaced:
	case <-wait.Done():
	}
	return m.Current(ctx)
}

// Fresh reads a snapshot. It continues if the caller leaves, which is no failure of a service.
func (m *Monitor) Fresh(ctx context.Context) *Snapshot {
	return m.refresh(context.WithoutCancel(ctx), 0)
}

// refresh reads the status, and the parts that are older than factor times their interval.
func (m *Monitor) refresh(ctx context.Context, factor int) *Snapshot {
	m.reading.Lock()
	defer m.reading.Unlock()
	m.vitals.starting = m.starting() // first: a service that is not among them has its rows
	m.vitals.read(ctx, m.node)
	if m.vitals.database == nil {
		m.vitals.database = errors.Join(m.vitals.readATXs(ctx, m.node), m.readParts(ctx, factor))
	}
	s := &Snapshot{
		Status: m.status(m.node.Now()), Inventory: m.inventory, replaced: make(chan struct{}),
		starting: len(m.vitals.starting),
	}
	if last := m.current.Swap(s); last != nil {
		close(last.replaced)
	}
	return s
}

func (m *Monitor) readParts(ctx context.Context, factor int) error {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	identities := len(m.inventory.identities)
	due := func(last time.Time, least, each time.Duration) bool {
		return time.Since(last) >= time.Duration(factor)*(least+time.Duration(identities)*each)-interval/2
	}
	newEpoch := m.calendar.EpochAt(m.node.Now()) != m.earnings.epoch
	if !newEpoch && !due(m.inventoryAt, interval, inventoryPause) {
		return nil
	}
	f := &facts{network: &m.node.Network, calendar: m.calendar, now: m.node.Now()}
	if err := f.read(ctx, m.node.DB); err != nil {
		return err
	}
	if newEpoch || due(m.earningsAt, 2*interval, earningsPause) {
		next, err := readEarnings(ctx, m.node, m.earnings, len(f.steps))
		if err != nil {
			return err
		}
		m.earnings, m.earningsAt = next, time.Now()
	}
	f.earnings = m.earnings
	m.inventory, m.inventoryAt = newInventory(f), time.Now()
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
