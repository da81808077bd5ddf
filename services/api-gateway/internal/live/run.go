package live

import (
	"cmp"
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Run follows the events until ctx ends.
func (h *Hub) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	group.Spawn(func() { h.follow(ctx) })
	group.Go(func() error { return h.wakeFollowers(ctx) })
	group.Go(func() error { return h.listen(ctx) })
	<-ctx.Done()
	h.Shutdown()
	return group.Wait()
}

// listen emits a status event for each tick of the layer clock.
func (h *Hub) listen(ctx context.Context) error {
	q := bus.Queue{Length: 16}
	sub, err := bus.Subscribe(ctx, h.deps.Bus, contract.LayerTick(), q,
		func(context.Context, contract.Tick) { h.Emit(Status{}) })
	if err != nil {
		return err
	}
	<-ctx.Done()
	sub.Drain(ctx)
	return nil
}

// handle emits an event to its subscriptions. A replayed event, which is from before the start, becomes only user
// events. An error means that rows could not be read, and the caller should try again.
func (h *Hub) handle(ctx context.Context, entry feed.Entry, replayed bool) error {
	event, body, err := Decode(entry)
	if err != nil {
		h.log.Error("unreadable event skipped", "sequence", entry.Seq, "err", err)
		if !replayed {
			h.interrupt()
		}
		return nil
	}
	if body == nil {
		return nil
	}
	userEvents, err := h.deps.Users(ctx, event, body)
	if err != nil {
		return err
	}
	if !replayed {
		if err := h.emitRows(ctx, body); err != nil {
			return err
		}
	}
	for _, e := range userEvents {
		h.Emit(User{Sequence: entry.Seq, Event: e})
	}
	return nil
}

// emitRows reads all rows before it emits the first event, so that a retry repeats none.
func (h *Hub) emitRows(ctx context.Context, body events.Body) error {
	switch e := body.(type) {
	case *events.Transactions:
		return h.emitTransactions(ctx, e)
	case *events.LayerExecuted:
		return h.emitExecuted(ctx, e.Layer)
	case *events.LayersReverted:
		h.Emit(Reverted{e.To})
	case *events.LayerUpdate:
		return h.emitLayer(ctx, e)
	case *events.ActivationStored:
		return h.emitActivations(ctx, e)
	case *events.MalfeasanceStored:
		return h.emitMalfeasance(ctx, e)
	case *events.Proposal:
		h.Emit(Proposal{e})
	}
	return nil
}

// emitLayer emits the new status of a layer. If streams watch transactions, it also emits the transactions of the
// layer's blocks, which it reads once for all these streams.
func (h *Hub) emitLayer(ctx context.Context, e *events.LayerUpdate) error {
	members := Members{Status: e.Status}
	if h.hasSubscribers(KindMembers) {
		var err error
		if members.Transactions, err = state.BlockMembers(ctx, h.deps.DB, e.Layer); err != nil {
			return err
		}
	}
	h.Emit(Layer{e.Layer, e.Status})
	h.Emit(Status{})
	if len(members.Transactions) > 0 {
		h.Emit(members)
	}
	return nil
}

// emitTransactions emits new transactions, and then their principals as accounts that have changed.
func (h *Hub) emitTransactions(ctx context.Context, e *events.Transactions) error {
	if !h.hasSubscribers(KindTransactions, KindAccounts) || len(e.IDs) == 0 {
		return nil
	}
	txs, err := state.TransactionsByID(ctx, h.deps.DB, e.IDs)
	if err != nil {
		return err
	}
	h.Emit(Transactions{txs})
	accounts := Accounts{}
	for i := range txs {
		if txs[i].Header != nil {
			accounts.Addresses = append(accounts.Addresses, txs[i].Header.Principal)
		}
	}
	if len(accounts.Addresses) > 0 {
		h.Emit(accounts)
	}
	return nil
}

// emitExecuted emits the effects of a layer, and then a change of the status.
func (h *Hub) emitExecuted(ctx context.Context, layer wire.LayerID) error {
	effects, err := h.effectsOf(ctx, layer)
	if err != nil {
		return err
	}
	for _, e := range append(effects, Status{}) {
		if e.Items() > 0 {
			h.Emit(e)
		}
	}
	return nil
}

// effectsOf reads the rewards, the results, the changed accounts and the overtaken transactions of a layer, as far as
// they have subscriptions.
func (h *Hub) effectsOf(ctx context.Context, layer wire.LayerID) ([]Event, error) {
	var out []Event
	if h.hasSubscribers(KindRewards) {
		rewards, err := state.RewardsBetween(ctx, h.deps.DB, layer, layer)
		if err != nil {
			return nil, err
		}
		out = append(out, Rewards{rewards})
	}
	if h.hasSubscribers(KindResults) {
		results, err := state.ResultsBetween(ctx, h.deps.DB, layer, layer)
		if err != nil {
			return nil, err
		}
		out = append(out, Results{results})
	}
	if h.hasSubscribers(KindAccounts) {
		versions, err := state.AccountVersions(ctx, h.deps.DB, layer, layer)
		if err != nil {
			return nil, err
		}
		accounts := Accounts{make([]wire.Address, len(versions))}
		for i := range versions {
			accounts.Addresses[i] = versions[i].Address
		}
		out = append(out, accounts)
	}
	if h.hasSubscribers(KindMembers) {
		overtaken, err := state.OvertakenIn(ctx, h.deps.DB, layer)
		if err != nil {
			return nil, err
		}
		out = append(out, Overtaken{overtaken})
	}
	return out, nil
}

func (h *Hub) emitActivations(ctx context.Context, e *events.ActivationStored) error {
	if !h.hasSubscribers(KindActivations) {
		return nil
	}
	atxs, err := activation.DetailsByID(ctx, h.deps.DB, e.IDs)
	if err != nil {
		return err
	}
	slices.SortFunc(atxs, func(a, b activation.ATXDetails) int { return cmp.Compare(a.Seq, b.Seq) })
	for i := range atxs {
		h.Emit(Activation{atxs[i]})
	}
	return nil
}

func (h *Hub) emitMalfeasance(ctx context.Context, e *events.MalfeasanceStored) error {
	if !h.hasSubscribers(KindMalfeasance) {
		return nil
	}
	proofs, err := activation.ProofsOf(ctx, h.deps.DB, []wire.NodeID{e.Node})
	if err != nil {
		return err
	}
	for i := range proofs {
		h.Emit(Malfeasance{proofs[i].Node, proofs[i].Proof})
	}
	return nil
}
