package smeshing

import (
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// identity is what the parts of a worker share: whom they work for, under which lease, and on which schedule.
type identity struct {
	*Smesher
	id    wire.NodeID
	term  lease.Term
	lease string
	log   *slog.Logger
	// hasUnits is set if the identity's options have units.
	hasUnits bool
	// following is the schedule of the pending ATX, or else of the next one.
	following atomic.Pointer[schedule.Schedule]
}

// remote reports whether the data is initialized by a post-service instead of the node's workers.
func (i *identity) remote() bool { return !i.hasUnits && !i.cfg.InitKeys.Match(i.deps.Name(i.id)) }

func (i *identity) follow(s schedule.Schedule) { i.following.Store(&s) }

func (i *identity) schedule() schedule.Schedule { return *i.following.Load() }

// times returns the deadlines of the schedule that the identity follows.
func (i *identity) times() atx.Calendar { return i.schedule().Calendar(&i.cfg.Network) }

// poets returns the PoETs of the identity's schedule, and those that have accepted its challenge, too: a change of the
// settings must not cost the pending ATX.
func (i *identity) poets(registered []registration) []*poets.Server {
	servers := i.deps.PoETs.Of(i.schedule())
	for _, r := range registered {
		if s := i.deps.PoETs.Server(r.Poet); s != nil && !slices.Contains(servers, s) {
			servers = append(servers, s)
		}
	}
	return servers
}

func (i *identity) poetNames(registered []registration) (names []string) {
	for _, s := range i.poets(registered) {
		names = append(names, s.Name())
	}
	return names
}

// isMoved reports whether the address of a registration is not in the identity's schedule any more.
func (i *identity) isMoved(r registration) bool { return i.isRemoved(r.Poet) }

func (i *identity) isRemoved(address string) bool { return !slices.Contains(i.poetNames(nil), address) }

// registeredAt returns the addresses at which the identity need not register. Once the round has begun, a PoET that
// accepted the challenge may be at any address.
func (i *identity) registeredAt(c *challenge, registered []registration) []string {
	if len(registered) > 0 && !i.now().Before(i.times().RoundStart(c.Publish)) {
		return i.poetNames(registered)
	}
	return store.Column(registered, func(r *registration) string { return r.Poet })
}

// noteChallenge makes a challenge the last one of a state, on the schedule that the identity follows.
func (i *identity) noteChallenge(st *schedule.State, c *challenge) {
	s := i.schedule()
	st.Assigned, st.Last = s.Name, schedule.Challenge{
		Publish: c.Publish, Hash: c.hash(i.cfg.Network.ATXVersionAt(c.Publish)), Positioning: c.Positioning,
		Schedule: s.Name, PhaseShift: s.PhaseShift, CycleGap: s.CycleGap,
	}
}

// report makes the outcome of a request to a PoET visible to operators.
func (i *identity) report(server *poets.Server, operation string, publish wire.EpochID, err error) {
	i.metrics.countRequest(operation, err)
	server.Report(i.id, publish, err)
}
