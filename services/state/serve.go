package state

import (
	"context"
	"errors"
	"runtime"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/services/state/internal/db"
	"github.com/smeshery/smeshery/services/state/internal/intake"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
	"github.com/smeshery/smeshery/services/state/internal/pool"
)

// Queues of the service. None blocks: a request that does not fit gets the reply busy.
var (
	gossipQueue  = bus.Queue{Length: 16_384, Batch: 512}
	fetchQueue   = bus.Queue{Length: 16_384, Batch: 512}
	submitQueue  = bus.Queue{Length: 16_384, Bytes: 64 << 20, Batch: 512}
	blockQueue   = bus.Queue{Length: 256, Bytes: 256 << 20, Batch: 32}
	executeQueue = bus.Queue{Length: 16}
	linkQueue    = bus.Queue{Length: 4096, Workers: 2}
	selectQueue  = bus.Queue{Length: 4096, Workers: 2}
	projectQueue = bus.Queue{Length: 1024, Workers: 2}
)

// serve loads the state that a new leader needs, and handles requests until ctx ends.
func (s *Service) serve(ctx context.Context, term lease.Leadership) error {
	s.term.Store(&term)
	defer s.term.Store(nil)
	if err := s.ledger.Open(ctx); err != nil {
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	// Handlers outlive ctx: requests that are already queued get a reply.
	work, abort := context.WithCancel(context.WithoutCancel(ctx))
	defer abort()
	subs, err := s.subscribe(work)
	if err != nil {
		bus.DrainAll(subs)
		return err
	}
	background, relayCtx, ctx := actor.NewBackground(ctx)
	background.Spawn(func() { _ = s.relay.Run(relayCtx) })
	background.Spawn(func() { s.reloadMempool(relayCtx) })
	background.Spawn(func() { s.updateLists(relayCtx) })
	background.Spawn(func() { s.sweep(relayCtx) })
	background.Spawn(func() { s.republish(relayCtx) })
	background.Spawn(func() { s.followLateCommits(relayCtx) })
	term.Serving()
	s.log.Info("serving", "layer", s.ledger.Tip().ID, "term", term.Term)
	<-ctx.Done()
	bus.DrainAll(subs)
	background.Stop()
	flush, cancel := context.WithTimeout(work, 5*time.Second)
	defer cancel()
	if err := s.relay.Flush(flush); err != nil {
		s.log.Warn("flushing the outbox failed; the next leader publishes the rest", "err", err)
	}
	return nil
}

func (s *Service) reloadMempool(ctx context.Context) {
	for range actor.Every(ctx, s.cfg.Repair) {
		if err := s.pool.Repair(ctx); err != nil && ctx.Err() == nil {
			s.log.Warn("reloading the mempool failed", "err", err)
		}
	}
}

// followLateCommits has the mempool reloaded once more when the outcome of a failed write is settled, until ctx ends.
// A commit that waits for a standby of Postgres can become visible long after its connection was lost.
func (s *Service) followLateCommits(ctx context.Context) {
	for s.txs.StoreFailed.Sleep(ctx, actor.Never) == nil {
		for range actor.Every(ctx, s.cfg.Repair) {
			err := db.AwaitWriters(ctx, s.deps.DB)
			if err == nil || ctx.Err() != nil {
				break
			}
			s.log.Warn("waiting for the outcome of a failed write failed", "err", err)
		}
		s.pool.Invalidate()
	}
}

// republishInterval is longer than the two to three minutes for which gossip drops a message that it has seen.
const republishInterval = 4 * time.Minute

// republish repeats the gossip of the pending transactions of local clients, until ctx ends. It begins with all of
// them, because gossip may have ended with the last leader, and peers would let later nonces overtake a lost one.
func (s *Service) republish(ctx context.Context) {
	var pendingFor time.Duration
	for range actor.Every(ctx, republishInterval) {
		health.Report(ctx, s.log, "publishing pending transactions again", s.txs.Republish(ctx, pendingFor))
		pendingFor = republishInterval
	}
}

// sweep deletes the surplus of unexecuted transactions whenever many were stored, until ctx ends.
func (s *Service) sweep(ctx context.Context) {
	for s.sweeper.Due.Sleep(ctx, actor.Never) == nil {
		deleted, err := s.sweeper.Sweep(ctx)
		health.Report(ctx, s.log, "deleting unexecuted transactions", err)
		if deleted > 0 {
			s.log.Info("unexecuted transactions deleted", "count", deleted)
		}
	}
}

// listedTogether is the number of applied layers for which the lists wait. Listing one costs as much as applying it.
const listedTogether = 3

// updateLists adds applied layers to the tables for lists, a few at a time. After a failure it pauses for
// Config.Repair, and tries again. Readers query the layers that are not in them yet.
func (s *Service) updateLists(ctx context.Context) {
	for range s.listsDue.Every(ctx, contract.RepairInterval(s.cfg.Network.LayerDuration)) {
		more, err := db.UpdateLists(ctx, s.deps.DB, db.ListedLive)
		health.Report(ctx, s.log, "updating the tables for lists", err)
		if err != nil {
			more = actor.Sleep(ctx, s.cfg.Repair) == nil
		}
		if more {
			s.listsDue.Notify()
		}
	}
}

// subscribe serves all requests to a leader. After an error, the caller must drain the subscriptions that it returns.
func (s *Service) subscribe(ctx context.Context) (subs []*bus.Subscription, err error) {
	conn := s.deps.Bus
	add := func(sub *bus.Subscription, e error) {
		err = errors.Join(err, e)
		if e == nil {
			subs = append(subs, sub)
		}
	}
	onAllCores := func(queue bus.Queue) bus.Queue {
		queue.Workers = runtime.GOMAXPROCS(0)
		return queue
	}
	add(bus.ServeBatch(ctx, conn, contract.GossipIn(contract.TopicTransaction), onAllCores(gossipQueue), s.gossiped))
	add(bus.ServeBatch(ctx, conn, contract.SyncIn(wire.HintTX), onAllCores(fetchQueue), s.fetched))
	add(bus.ServeBatch(ctx, conn, contract.SubmitTransaction(), onAllCores(submitQueue), s.submitted))
	add(bus.ServeBatch(ctx, conn, contract.SyncIn(wire.HintBlock), blockQueue, s.fetchedBlocks))
	add(bus.ServeBatch(ctx, conn, contract.StoreBlock(), blockQueue, s.localBlocks))
	add(bus.Serve(ctx, conn, contract.Execute(), executeQueue, s.execute))
	add(bus.Serve(ctx, conn, contract.ExecuteOptimistic(), executeQueue, s.executeOptimistic))
	add(bus.Serve(ctx, conn, contract.LinkProposal(), linkQueue, s.link))
	add(bus.Serve(ctx, conn, contract.Revert(), executeQueue, s.revert))
	add(bus.Serve(ctx, conn, contract.Select(), selectQueue, s.selectTransactions))
	add(bus.Serve(ctx, conn, contract.Projected(), projectQueue, s.project))
	return subs, err
}

// gossiped validates transactions of peers. A repeat is ignored as a duplicate.
func (s *Service) gossiped(ctx context.Context, calls []*bus.Call[contract.PeerMessage, validation.Result]) {
	validateAll(ctx, s, intake.Gossip, calls, func(m *contract.PeerMessage) intake.Incoming {
		return intake.Incoming{Raw: m.Body}
	})
}

// submitted validates, stores and publishes transactions of clients. A repeat is accepted
// with the rule of a duplicate, and not published again.
func (s *Service) submitted(ctx context.Context, calls []*bus.Call[[]byte, validation.Result]) {
	validateAll(ctx, s, intake.Submitted, calls, func(raw *[]byte) intake.Incoming {
		return intake.Incoming{Raw: *raw, Source: mempool.Client}
	})
}

// fetched validates transactions that proposals or blocks list. A repeat is accepted.
func (s *Service) fetched(ctx context.Context, calls []*bus.Call[contract.FetchedObject, validation.Result]) {
	validateAll(ctx, s, intake.Fetched, calls, func(o *contract.FetchedObject) intake.Incoming {
		in := intake.Incoming{Raw: o.Body, Expected: wire.TransactionID(o.Hash), Source: mempool.ForBlock}
		if o.ForProposal {
			in.Source = mempool.ForProposal
		}
		return in
	})
}

// validateAll validates the transactions of a batch of calls together, and replies to each call.
func validateAll[Req any](
	ctx context.Context, s *Service, origin intake.Origin, calls []*bus.Call[Req, validation.Result],
	transactionOf func(*Req) intake.Incoming,
) {
	in := make([]intake.Incoming, len(calls))
	for i, call := range calls {
		in[i] = transactionOf(&call.Request)
	}
	results, errs := s.txs.Validate(ctx, origin, in)
	for i, call := range calls {
		if errs[i] != nil {
			call.Fail(busError(errs[i]))
			continue
		}
		s.metrics.countValidation(wire.HintTX, results[i])
		call.Reply(results[i])
	}
}

// fetchedBlocks validates and stores blocks of peers. A repeat is accepted.
func (s *Service) fetchedBlocks(ctx context.Context, calls []*bus.Call[contract.FetchedObject, validation.Result]) {
	validateBlocks(ctx, s, calls, func(o *contract.FetchedObject) db.Block {
		return db.Block{ID: wire.BlockID(o.Hash.Truncate()), Blob: o.Body}
	})
}

// localBlocks validates and stores blocks of consensus. A repeat is accepted.
func (s *Service) localBlocks(ctx context.Context, calls []*bus.Call[wire.Block, validation.Result]) {
	validateBlocks(ctx, s, calls, db.BlockOf)
}

// validateBlocks validates the blocks of a batch of calls together, and replies to each call.
func validateBlocks[Req any](
	ctx context.Context, s *Service, calls []*bus.Call[Req, validation.Result], blockOf func(*Req) db.Block,
) {
	blocks := make([]db.Block, len(calls))
	for i, call := range calls {
		blocks[i] = blockOf(&call.Request)
	}
	release := s.sweeper.Hold()
	results, err := s.blocks.Validate(ctx, blocks)
	release()
	for i, call := range calls {
		if err != nil {
			call.Fail(err)
			continue
		}
		s.metrics.countValidation(wire.HintBlock, results[i])
		call.Reply(results[i])
	}
}

// execute applies layers. A repeat returns the stored result of the first.
func (s *Service) execute(ctx context.Context, r contract.ExecuteRequest) (contract.ExecuteReply, error) {
	done, err := s.ledger.Execute(ctx, r.Layer, r.Block, r.Next...)
	if err != nil {
		return contract.ExecuteReply{}, busError(err)
	}
	return contract.ExecuteReply{
		StateRoot: done.StateRoot(), Executed: done.Executed,
		Ineffective: done.Ineffective, Next: uint8(done.ID - r.Layer),
	}, nil
}

// executeOptimistic applies a layer and makes its block. A repeat returns the stored
// block.
func (s *Service) executeOptimistic(
	ctx context.Context, r contract.OptimisticRequest,
) (contract.OptimisticReply, error) {
	done, block, err := s.ledger.ExecuteOptimistic(ctx, r.Block)
	if err != nil {
		return contract.OptimisticReply{}, busError(err)
	}
	s.notifyBlocks()
	return contract.OptimisticReply{ID: block.ID(), Body: codec.MustEncode(block), StateRoot: done.StateRoot()}, nil
}

// link records the transactions of a proposal, so that their accounts wait for its
// layer. If some are missing it returns these and records none: the proposal is
// not accepted without them. A repeat changes nothing.
func (s *Service) link(ctx context.Context, r contract.ProposedTransactions) (contract.SelectReply, error) {
	release := s.sweeper.Hold()
	defer release()
	missing, err := s.txs.Missing(ctx, r)
	if err != nil {
		return contract.SelectReply{}, err
	}
	if len(missing) == 0 {
		s.pool.Link(r.Layer, r.Transactions)
	}
	return contract.SelectReply{Transactions: missing}, nil
}

// applied counts the transactions of layers that were written, and has them published and listed.
func (s *Service) applied(e *vm.Effects) {
	s.metrics.countBlock(e)
	s.relay.NotifyOfEvents()
	if s.writes.Add(1)%listedTogether == 0 {
		s.listsDue.Notify()
	}
}

// revert undoes layers. A repeat changes nothing.
func (s *Service) revert(ctx context.Context, r contract.RevertRequest) (contract.RevertReply, error) {
	tip, err := s.ledger.Revert(ctx, r.To)
	if err != nil {
		return contract.RevertReply{}, busError(err)
	}
	s.metrics.reverts.Inc()
	s.relay.Notify()
	return contract.RevertReply{StateRoot: tip.StateRoot()}, nil
}

// gapLayers is how long a transaction waits for a lower nonce that is missing. With mainnet's layers, the node of the
// payer has published that nonce again by then.
const gapLayers = 2

// selectTransactions selects transactions for a proposal. It is read-only.
func (s *Service) selectTransactions(_ context.Context, r contract.SelectRequest) (contract.SelectReply, error) {
	gapDeadline := s.deps.Now().Add(-gapLayers * s.cfg.Network.LayerDuration)
	sequence := s.pool.Sequence(r.Layer, gapDeadline)
	return contract.SelectReply{Transactions: mempool.Propose(sequence, int(r.Count), r.Seed)}, nil
}

// project returns the nonces and balances of accounts after all their transactions in the
// mempool. It is read-only.
func (s *Service) project(ctx context.Context, r contract.ProjectedRequest) (out contract.ProjectedReply, err error) {
	accounts, err := s.ledger.Accounts(ctx, r.Addresses)
	if err != nil {
		return out, err
	}
	out.Projections = make([]contract.Projection, len(r.Addresses))
	for i, a := range r.Addresses {
		p := &out.Projections[i]
		if p.Nonce, p.Balance, err = s.pool.Projection(a, accounts); err != nil {
			return out, busError(err)
		}
	}
	if term := s.term.Load(); term == nil || !term.Trusted() { // a successor may have accepted further transactions
		return out, busError(lease.ErrLost)
	}
	return out, nil
}

// busError returns the bus error for an error of the ledger or the mempool.
func busError(err error) error {
	var missing *executor.Missing
	switch {
	case errors.As(err, &missing), errors.Is(err, ledger.ErrBlockNotFound):
		return bus.Errorf(bus.NotFound, "%v", err)
	case errors.Is(err, ledger.ErrOtherBlock), errors.Is(err, ledger.ErrGap), errors.Is(err, ledger.ErrGenesis):
		return bus.Errorf(bus.Conflict, "%v", err)
	case errors.Is(err, ledger.ErrWrongLayer):
		return bus.Errorf(bus.BadRequest, "%v", err)
	case errors.Is(err, pool.ErrBehind):
		return bus.Errorf(bus.Busy, "%v", err)
	case errors.Is(err, lease.ErrLost):
		return bus.Errorf(bus.Draining, "%v", err)
	}
	return err
}
