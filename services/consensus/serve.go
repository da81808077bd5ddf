package consensus

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"runtime"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/bootstrap"
	"github.com/smeshery/smeshery/services/consensus/internal/engine"
)

var errAwaitsTrust = bus.Errorf(bus.Conflict, "no bootstrap server has provided the trusted layer yet")

func workersPerCore() int { return runtime.GOMAXPROCS(0) }

// hashSeed differs in every process, so that peers cannot choose keys that collide in its
// hash tables.
func hashSeed() uint64 { return maphash.Bytes(maphash.MakeSeed(), []byte("atx index")) }

// serve joins the queue groups of what syncing needs. The subscriptions that it returns
// are active even if it returns an error.
func (s *Service) serve(
	ctx context.Context, e *engine.Engine, trust *bootstrap.Trust, isBootstrapFailing func() bool,
) (subs []*bus.Subscription, err error) {
	add := func(sub *bus.Subscription, e error) {
		err = errors.Join(err, e)
		if e == nil {
			subs = append(subs, sub)
		}
	}
	objects := bus.Queue{Length: queueLength, Workers: s.cfg.Workers}
	single := bus.Queue{Length: 64, Workers: 1}
	sets := bus.Queue{Length: 256, Workers: 2}
	c := s.deps.Bus
	add(bus.Serve(ctx, c, contract.SyncIn(wire.HintBallot), objects, s.ballotHandler(e)))
	add(bus.Serve(ctx, c, contract.SyncIn(wire.HintActiveSet), sets, s.activeSetHandler(e)))
	add(bus.Serve(ctx, c, contract.ImportBallots(), bus.Queue{Length: 4, Workers: 1},
		e.ImportBallots))
	add(bus.Serve(ctx, c, contract.ImportLayer(), single, e.ImportLayer))
	add(bus.Serve(ctx, c, contract.Turnout(), single, e.Turnout))
	add(bus.Serve(ctx, c, contract.ConfirmDeparture(), single, e.ConfirmDeparture))
	add(bus.Serve(ctx, c, contract.ProcessLayer(), single,
		func(ctx context.Context, r contract.ProcessRequest) (contract.ProcessReply, error) {
			if trust.IsAwaited() {
				return contract.ProcessReply{}, errAwaitsTrust
			}
			return e.ProcessAll(ctx, cmp.Or(r.From, r.Layer), r.Layer)
		}))
	add(bus.Serve(ctx, c, contract.ConsensusStatus(), single,
		func(context.Context, contract.None) (contract.ConsensusReply, error) {
			return statusOf(e, trust, isBootstrapFailing()), nil
		}))
	for _, rows := range []contract.Topic[contract.None]{
		contract.NewRows(contract.ActivationService, contract.FeedATXs),
		contract.NewRows(contract.ActivationService, contract.FeedMalicious),
		contract.NewRows(contract.StateService, contract.FeedBlocks),
	} {
		add(bus.Wake(ctx, c, rows, s.newRows.Notify))
	}
	return subs, err
}

// statusOf returns the progress of consensus, and what may hold it up.
func statusOf(e *engine.Engine, trust *bootstrap.Trust, isBootstrapFailing bool) contract.ConsensusReply {
	progress := e.Status()
	evicted := e.TortoiseStatus().Evicted
	reply := contract.ConsensusReply{
		Current: progress.Current, Processed: progress.Processed, Verified: progress.Verified,
		Evicted: evicted, LastVotable: tortoise.LastVotable(evicted),
		Forked: trust.Forked(), BootstrapFailing: isBootstrapFailing,
	}
	if err := trust.WhyAwaited(); err != nil {
		text := err.Error()
		reply.TrustError = strings.ToValidUTF8(text[:min(len(text), contract.MaxTrustError)], "")
		reply.TrustRefuted = errors.Is(err, bootstrap.ErrRefuted)
	}
	return reply
}

// ballotHandler validates and stores one fetched ballot. A repeat is harmless: a known ballot is
// accepted.
func (s *Service) ballotHandler(e *engine.Engine) bus.Handler[contract.FetchedObject, validation.Result] {
	return func(ctx context.Context, o contract.FetchedObject) (validation.Result, error) {
		defer s.costs.Ballots.Inc()
		id := wire.BallotID(o.Hash[:20])
		if o.Hash != wire.Pad32(id) {
			return validation.Result{
				Action: validation.Reject, Rule: "wrong_id", Detail: "a ballot's hash ends in zeros",
			}, nil
		}
		return e.SyncedBallot(ctx, o.Body, id, o.Current)
	}
}

// activeSetHandler validates and stores a fetched set. A repeat is harmless: a known set stays.
func (s *Service) activeSetHandler(e *engine.Engine) bus.Handler[contract.FetchedObject, validation.Result] {
	return func(ctx context.Context, o contract.FetchedObject) (validation.Result, error) {
		set, err := bus.SubmittedActiveSet(ctx, s.deps.Bus, &o)
		if err != nil {
			return validation.Result{}, err
		}
		return e.Sets.Store(ctx, o.Peer, o.Hash, set)
	}
}
