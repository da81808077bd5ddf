package monitor

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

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

// Status returns the status within statusTimeout. It names what could not be read by then.
func (m *Monitor) Status(ctx context.Context) *pb.Status {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	before := m.current.Load()
	if before.hasManyIdentities() { // their rows may be reused, but the health must be new
		m.urgent.Notify()
	}
	_, _ = m.RecentComplete(ctx) // the status has the reason of an error
	snapshot, _ := m.await(ctx, func(s *Snapshot) bool { return s != before })
	if snapshot == before {
		return m.allUnknown(before.Status, before.Status.Time)
	}
	return snapshot.Status
}

// Fresh returns a snapshot that was read after the call, or that says why it could not be. If ctx ends first, it
// returns the last snapshot, and the read continues.
func (m *Monitor) Fresh(ctx context.Context) *Snapshot {
	snapshot, _ := m.fresh(ctx) // the caller can use outdated rows
	return snapshot
}

func (m *Monitor) fresh(ctx context.Context) (*Snapshot, error) {
	request := m.requests.Add(1)
	m.urgent.Notify()
	return m.await(ctx, func(s *Snapshot) bool { return s.answered >= request })
}

// await returns the first snapshot that suffices. With an error, it returns the last snapshot.
func (m *Monitor) await(ctx context.Context, suffices func(*Snapshot) bool) (*Snapshot, error) {
	for {
		last := m.current.Load()
		if last == nil {
			last = m.blankSnapshot()
		} else if suffices(last) {
			return last, nil
		}
		select {
		case <-last.replaced:
		case <-m.stopped:
			return last, status.Error(codes.Unavailable, "the gateway is shutting down")
		case <-ctx.Done():
			return last, status.Error(codes.Unavailable, "the identities and disks are still being read from Postgres")
		}
	}
}

// Complete is Fresh for callers that cannot use outdated rows. The error is Unavailable.
func (m *Monitor) Complete(ctx context.Context) (*Snapshot, error) {
	return requireFarm(m.fresh(ctx))
}

// RecentComplete is Complete for calls that only read. With many identities it uses Current, since reading them takes
// many times as long as the rest of a call. But a client always sees the effect of the actions that have ended, at any
// gateway.
func (m *Monitor) RecentComplete(ctx context.Context) (*Snapshot, error) {
	last := m.current.Load()
	mayReuse := last.hasManyIdentities() && last.farmErr == nil && !m.actionEndedSince(ctx, last)
	if mayReuse {
		return requireFarm(m.Current(ctx), nil)
	}
	return m.Complete(ctx)
}

// requireFarm refuses a snapshot whose farm could not be read.
func requireFarm(s *Snapshot, err error) (*Snapshot, error) {
	switch {
	case err != nil:
		return nil, err
	case s.farmErr != nil:
		return nil, status.Error(codes.Unavailable, "the database cannot be read; the node's status has the reason")
	}
	return s, nil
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
	if last == nil || last.awaitsFirstFarm {
		return m.Fresh(ctx)
	}
	serviceStartedSince := last.starting > 0 && last.starting != len(m.process.Starting())
	if serviceStartedSince {
		return m.Fresh(ctx)
	}
	return last
}
