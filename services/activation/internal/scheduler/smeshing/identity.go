package smeshing

import (
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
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
	// hasOwnUnits is set if an operator has chosen a size for this identity's data.
	hasOwnUnits bool
	// following is the schedule of the pending ATX, or else of the next one.
	following atomic.Pointer[schedule.Schedule]
}

// usesPostService reports whether a post-service brings the identity's data, so that the node does not initialize any.
func (i *identity) usesPostService() bool {
	return !i.hasOwnUnits && !i.cfg.InitKeys.Match(i.deps.Name(i.id))
}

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

// mayHaveMoved reports whether the PoET of a registration may have a new address, because the schedule no longer has
// the old address.
func (i *identity) mayHaveMoved(r registration) bool { return !i.isInSchedule(r.Poet) }

func (i *identity) isInSchedule(address string) bool {
	return slices.Contains(i.poetNames(nil), address)
}

// registeredAt returns the addresses at which the identity need not register. Once the round has begun, a PoET that
// accepted the challenge may be at any address.
func (i *identity) registeredAt(c *challenge, registered []registration) []string {
	roundHasStarted := !i.now().Before(i.times().RoundStart(c.Publish))
	if len(registered) > 0 && roundHasStarted {
		return i.poetNames(registered)
	}
	return slicesx.Map(registered, func(r *registration) string { return r.Poet })
}

// setLastChallenge records in state that a challenge was built on the schedule that the identity follows.
func (i *identity) setLastChallenge(state *schedule.State, challenge *challenge) {
	followed := i.schedule()
	state.Assigned = followed.Name
	state.Last = schedule.Challenge{
		Publish:     challenge.Publish,
		Hash:        challenge.hash(&i.cfg.Network),
		Positioning: challenge.Positioning,
		Schedule:    followed.Name,
		PhaseShift:  followed.PhaseShift,
		CycleGap:    followed.CycleGap,
	}
}

// reportPoetRequest makes the outcome of a request to a PoET visible to operators.
func (i *identity) reportPoetRequest(server *poets.Server, operation string, publish wire.EpochID, err error) {
	i.metrics.countRequest(operation, err)
	server.Report(i.id, publish, err)
}
