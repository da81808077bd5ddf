package monitor

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	// Each identity adds this much to the TTL of a part, because it makes that part slower to read.
	farmTTLPerIdentity     = time.Millisecond
	earningsTTLPerIdentity = 6 * time.Millisecond
	// readTimeout bounds the reading of the farm and the earnings.
	readTimeout = time.Minute
)

// Snapshot is the state of the node at one time. Neither it nor its messages may be changed.
type Snapshot struct {
	Status *pb.Status
	*FarmView
	// Alerts has the problems and the notices of the status, and their consequences.
	Alerts []Alert
	// replaced is closed when there is a newer snapshot.
	replaced chan struct{}
	// starting is how many services were starting.
	starting int
}

// Available reports whether a service is known to be available.
func (s *Snapshot) Available(name string) bool {
	return slices.ContainsFunc(s.Status.Services, func(service *pb.Service) bool {
		return service.Name == name && service.UnavailableSince == nil
	})
}

// Partial reports whether problems may be missing, because their rows or reports could not be read.
func (s *Snapshot) Partial() bool {
	return s.starting > 0 || !s.Available(Postgres) || !s.Available(nats)
}

// requireDatabase refuses a snapshot whose rows could not be read.
func requireDatabase(s *Snapshot) (*Snapshot, error) {
	if !s.Available(Postgres) {
		return nil, status.Error(codes.Unavailable, "the database is unavailable; the node's status has the reason")
	}
	return s, nil
}

// cachePolicy says for how long a refresh may reuse the farm and the earnings of the last snapshot.
type cachePolicy struct {
	// ttlFactor multiplies the usual TTL of a part.
	ttlFactor int
	minTTL    time.Duration
}

var (
	noCache   = cachePolicy{}
	whileUsed = cachePolicy{ttlFactor: 1}
)

// expired reports whether a part must be read again. The TTL is rounded to the nearest refresh.
func (p cachePolicy) expired(readAt time.Time, usualTTL time.Duration) bool {
	ttl := max(time.Duration(p.ttlFactor)*usualTTL, p.minTTL)
	return time.Since(readAt) >= ttl-interval/2
}

// refresh reads the node's health and the parts that have expired, and publishes the result as the current snapshot.
func (m *Monitor) refresh(ctx context.Context, policy cachePolicy) *Snapshot {
	m.reading.Lock()
	defer m.reading.Unlock()

	// This comes first, so that each service which is not starting has written its rows before we read them.
	m.health.starting = m.process.Starting()
	m.health.read(ctx, m.node)
	if m.health.databaseErr == nil {
		m.health.databaseErr = errors.Join(
			m.health.readBalance(ctx, m.node.DB),
			m.health.countATXs(ctx, m.node.DB),
			m.refreshFarm(ctx, policy),
		)
	}

	snapshot := &Snapshot{FarmView: m.farm, replaced: make(chan struct{}), starting: len(m.health.starting)}
	snapshot.Status, snapshot.Alerts = m.status(m.node.Now())
	if ctx.Err() != nil { // the gateway stops, and its errors must not be published as faults of other services
		return snapshot
	}
	if last := m.current.Swap(snapshot); last != nil {
		close(last.replaced)
	}
	return snapshot
}

// refreshFarm reads the farm if it has expired, and then the earnings if they have expired too. Both expire at the end
// of an epoch.
func (m *Monitor) refreshFarm(ctx context.Context, policy cachePolicy) error {
	identities := len(m.farm.identities)
	farmTTL := interval + time.Duration(identities)*farmTTLPerIdentity
	earningsTTL := 2*interval + time.Duration(identities)*earningsTTLPerIdentity
	newEpoch := m.calendar.EpochAt(m.node.Now()) != m.earnings.epoch
	if !newEpoch && !policy.expired(m.farmReadAt, farmTTL) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	rows := &farmRows{network: &m.node.Network, schedules: m.node.Schedules, now: m.node.Now()}
	rows.standalone = m.node.Standalone
	if err := m.node.Snapshot(ctx, func(q store.Querier) error { return rows.read(ctx, q) }); err != nil {
		return err
	}
	earningsInvalid := newEpoch || len(rows.steps) != identities
	if earningsInvalid || policy.expired(m.earningsReadAt, earningsTTL) {
		if err := m.refreshEarnings(ctx, rows); err != nil {
			return err
		}
	}
	rows.earnings = m.earnings
	m.farm = newFarmView(rows)
	m.farmReadAt = time.Now()
	return nil
}

// refreshEarnings reads the rewards and the income of the identities in rows.
func (m *Monitor) refreshEarnings(ctx context.Context, rows *farmRows) error {
	next, err := readEarnings(ctx, m.node, m.earnings, len(rows.steps))
	if err != nil {
		return err
	}
	if err := next.readIncome(ctx, m.node.DB, rows); err != nil {
		return err
	}
	fetchingATXs := m.health.syncStep(next.epoch).GetStep() == stepATXs
	if fetchingATXs { // the ATXs that have not arrived yet would count as lost income
		next.income = income{}
	}
	m.earnings = next
	m.earningsReadAt = time.Now()
	return nil
}
