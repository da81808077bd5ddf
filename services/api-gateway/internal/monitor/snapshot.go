package monitor

import (
	"cmp"
	"context"
	"slices"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// Snapshot is the state of the node at one time. Neither it nor its messages may be changed.
type Snapshot struct {
	Status *pb.Status
	*FarmView
	// Alerts has the problems and the notices of the status, and their consequences.
	Alerts []triage.Alert
	// replaced is closed when there is a newer snapshot.
	replaced chan struct{}
	// starting is how many services were starting.
	starting int
	// answered is the last request of Fresh that need not wait for a newer snapshot.
	answered uint64
	// farmErr is why the farm cannot be read. awaitsFirstFarm is set while its first read is only slow.
	farmErr         error
	awaitsFirstFarm bool
}

// Available reports whether a service is known to be available.
func (s *Snapshot) Available(name string) bool {
	return slices.ContainsFunc(s.Status.Services, func(service *pb.Service) bool {
		return service.Name == name && service.UnavailableSince == nil
	})
}

// Partial reports whether problems may be missing, because their rows or reports could not be read.
func (s *Snapshot) Partial() bool {
	lacksRows := s.Status.UnknownPart(pb.PartLayers) != nil || s.Status.UnknownPart(pb.PartFarm) != nil
	return s.starting > 0 || lacksRows || !s.Available(Postgres) || !s.Available(nats)
}

// HearsWorkers reports whether the reports of workers reach the snapshot. Otherwise their state is unknown.
func (s *Snapshot) HearsWorkers() bool {
	areStored := s.Available(nats) && s.Available(contract.ActivationService)
	areRead := s.Available(Postgres) && s.Status.UnknownPart(pb.PartFarm) == nil
	return areStored && areRead
}

// hasManyIdentities reports whether the farm is too large to be read for each call. s may be nil.
func (s *Snapshot) hasManyIdentities() bool { return s != nil && len(s.identities) > fewIdentities }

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

// refresh reads the node's health and the parts that have expired, and publishes the result as the current snapshot. It
// returns within refreshTimeout. A read of the farm that takes longer continues among readers.
func (m *Monitor) refresh(ctx context.Context, readers *actor.Group, policy cachePolicy) *Snapshot {
	deadline := time.Now().Add(refreshTimeout)
	request := m.requests.Load()

	// This comes first, so that each service which is not starting has written its rows before we read them.
	m.health.starting = m.process.Starting()
	m.health.read(ctx, m.node)
	if m.health.databaseErr != nil && m.process.DatabaseStartErr != nil { // a missing socket tells no cause
		m.health.databaseErr = cmp.Or(m.process.DatabaseStartErr(), m.health.databaseErr)
	}
	m.collectFarm()
	if request > m.farmRequest {
		policy = noCache
	}
	if m.health.databaseErr != nil {
		m.farmErr = m.health.databaseErr
	} else if m.reading == nil && m.hasFarmExpired(policy) {
		read := m.newFarmRead(policy, request)
		m.reading = read
		readers.Spawn(func() { read.run(ctx, m.node) })
		read.wait(min(interval, time.Until(deadline)))
		m.collectFarm()
	}

	snapshot := m.newSnapshot(request)
	if ctx.Err() != nil { // the gateway stops, and its errors must not be published as faults of other services
		return snapshot
	}
	if last := m.current.Swap(snapshot); last != nil {
		close(last.replaced)
	} else {
		close(m.started)
	}
	return snapshot
}

// newSnapshot combines the parts that were last read. The health was read after a request of Fresh.
func (m *Monitor) newSnapshot(request uint64) *Snapshot {
	snapshot := &Snapshot{
		FarmView: m.farm, replaced: make(chan struct{}), starting: len(m.health.starting),
		answered: m.farmRequest, farmErr: m.farmErr,
	}
	if m.isFarmBlocked() { // to wait for it would be in vain
		snapshot.answered = request
		snapshot.farmErr = m.whyFarmIsUnknown()
	}
	snapshot.awaitsFirstFarm = !m.farm.WasRead() && snapshot.farmErr == nil
	snapshot.Status, snapshot.Alerts = m.status(m.node.Now())
	return snapshot
}
