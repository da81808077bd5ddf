package simulation

import (
	"cmp"
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/vm/executor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// state has the tables of a node's state service (db.State of consensus). The network's lock guards them.
type state struct {
	node    *node
	blocks  map[wire.BlockID]*wire.Block
	feed    []read.Block
	txs     map[wire.TransactionID]*transaction
	arrived []wire.TransactionID // in the order of their arrival
	ledger  ledger
	// reverted has the blocks that were applied and reverted.
	reverted []wire.BlockID
}

// transaction is a valid transaction.
type transaction struct {
	read.Transaction
	// proposed is the layer of the first proposal with it; 0 once that layer is applied.
	proposed wire.LayerID
}

// serveState serves the subjects of state that consensus and gossip use.
func (p *process) serveState() {
	c := p.stateBus
	serve(p, c, contract.Execute(), p.execute)
	serve(p, c, contract.ExecuteOptimistic(), p.executeOptimistic)
	serve(p, c, contract.Revert(), p.revert)
	serve(p, c, contract.Select(), p.state.pending)
	serve(p, c, contract.LinkProposal(), p.state.link)
	serve(p, c, contract.StoreBlock(), func(b wire.Block) (validation.Result, error) {
		return p.acceptBlock(codec.MustEncode(&b), b.ID())
	})
	serve(p, c, contract.SyncIn(wire.HintBlock), func(o contract.FetchedObject) (validation.Result, error) {
		return p.acceptBlock(o.Body, wire.BlockID(o.Hash.Truncate()))
	})
	serve(p, c, contract.GossipIn(contract.TopicTransaction), func(m contract.PeerMessage) (validation.Result, error) {
		return p.acceptTx(m.Body, wire.NewRawTx(m.Body).ID)
	})
	serve(p, c, contract.SyncIn(wire.HintTX), func(o contract.FetchedObject) (validation.Result, error) {
		return p.acceptTx(o.Body, wire.TransactionID(o.Hash))
	})
}

// execute applies the first layer of a request. A repeat changes nothing.
func (p *process) execute(r contract.ExecuteRequest) (reply contract.ExecuteReply, err error) {
	l := &p.state.ledger
	if done, ok := l.applied[r.Layer]; ok && done.block == r.Block {
		return reply, nil
	}
	body := p.state.blocks[r.Block]
	p.net.check(body != nil || wire.IsZero(r.Block), p.node, "block %v of layer %v is applied without its body",
		r.Block, r.Layer)
	if err := p.write(); err != nil {
		return reply, err
	}
	effects, err := p.net.executor.Execute(l.last, r.Layer, body, statements{p.node})
	if err == nil {
		effects.SetBlock(r.Block)
		p.state.apply(&effects, r.Block)
	}
	return reply, err
}

// executeOptimistic applies a plan and stores the block that results.
func (p *process) executeOptimistic(r contract.OptimisticRequest) (reply contract.OptimisticReply, err error) {
	if r.Block.LayerIndex != p.state.ledger.last+1 {
		return reply, bus.Conflict // a certificate came first
	}
	if err := p.write(); err != nil {
		return reply, err
	}
	proposed := &wire.Block{InnerBlock: r.Block}
	effects, err := p.net.executor.Execute(p.state.ledger.last, r.Block.LayerIndex, proposed, statements{p.node})
	p.net.check(err == nil, p.node, "executing layer %v: %v", r.Block.LayerIndex, err)
	if err != nil {
		return reply, err
	}
	body := executor.BlockOf(r.Block, &effects)
	p.state.apply(&effects, body.ID())
	p.storeBlock(&body)
	return contract.OptimisticReply{ID: body.ID()}, nil
}

// apply writes a layer, and makes the transactions available again that were proposed in it.
func (s *state) apply(effects *vm.Effects, id wire.BlockID) {
	s.ledger.write(effects, id)
	for _, tx := range s.txs {
		if tx.proposed <= effects.Layer {
			tx.proposed = 0
		}
	}
}

func (p *process) revert(r contract.RevertRequest) (reply contract.RevertReply, _ error) {
	if err := p.write(); err != nil {
		return reply, err
	}
	p.checkRevert(r.To + 1)
	for layer := r.To + 1; layer <= p.state.ledger.last; layer++ {
		if id := p.state.ledger.applied[layer].block; !wire.IsZero(id) {
			p.state.reverted = append(p.state.reverted, id)
		}
	}
	p.state.ledger.revert(r.To)
	return reply, nil
}

// pending returns the transactions that are in no proposal of a layer that is not applied yet.
func (s *state) pending(r contract.SelectRequest) (reply contract.SelectReply, _ error) {
	for _, id := range s.arrived {
		if _, done := s.ledger.results[id]; !done && s.txs[id].proposed == 0 && len(reply.Transactions) < int(r.Count) {
			reply.Transactions = append(reply.Transactions, id)
		}
	}
	return reply, nil
}

// link records that a proposal has transactions, or returns those that are missing.
func (s *state) link(r contract.ProposedTransactions) (contract.SelectReply, error) {
	missing := slices.DeleteFunc(slices.Clone(r.Transactions), func(id wire.TransactionID) bool {
		return s.txs[id] != nil
	})
	for _, id := range r.Transactions {
		if len(missing) == 0 {
			s.txs[id].proposed = cmp.Or(s.txs[id].proposed, r.Layer)
		}
	}
	return contract.SelectReply{Transactions: missing}, nil
}

// acceptTx stores a valid transaction.
func (p *process) acceptTx(raw []byte, id wire.TransactionID) (validation.Result, error) {
	if wire.NewRawTx(raw).ID != id {
		return validation.Result{Action: validation.Reject, Rule: "wrong_id"}, nil
	}
	if p.state.txs[id] == nil {
		var parsed vm.Transaction
		err := p.net.machine.Parse(&parsed, raw, statements{p.node})
		p.net.check(err == nil, p.node, "transaction %v: %v", id, err)
		p.state.txs[id] = &transaction{Transaction: read.Transaction{
			ID: id, Raw: raw, Header: &parsed.Header, Received: p.now().UnixNano(),
		}}
		p.state.arrived = append(p.state.arrived, id)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// acceptBlock stores a valid block whose ATXs and transactions are stored.
func (p *process) acceptBlock(raw []byte, id wire.BlockID) (validation.Result, error) {
	b, err := block.Read(raw, id, p.net.genesis)
	if err != nil {
		return validation.Of(validation.Reject, err)
	}
	var missing []validation.Missing
	for _, r := range b.Rewards {
		if p.activations.stored[r.AtxID] == nil {
			missing = append(missing, validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32(r.AtxID)})
		}
	}
	for _, tx := range b.TxIDs {
		if p.state.txs[tx] == nil {
			missing = append(missing, validation.Missing{Hint: wire.HintTX, Hash: wire.Hash32(tx)})
		}
	}
	if len(missing) > 0 {
		return validation.Result{Action: validation.Ignore, Rule: "missing", Missing: missing}, nil
	}
	if err := p.write(); err != nil {
		return validation.Result{}, err
	}
	p.storeBlock(b)
	return validation.Result{Action: validation.Accept}, nil
}

func (p *process) storeBlock(b *wire.Block) {
	if s, id := &p.state, b.ID(); s.blocks[id] == nil {
		s.blocks[id] = b
		s.feed = append(s.feed, read.Block{
			Seq: int64(len(s.feed) + 1), ID: id, Layer: b.LayerIndex, Height: b.TickHeight,
		})
		p.notify(p.stateBus, contract.FeedBlocks)
	}
}

func (s *state) BlocksAfter(_ context.Context, after int64, limit int) ([]read.Block, error) {
	defer s.node.net.lock()()
	return feed(s.feed, after, limit, func(_ int64, b read.Block) read.Block { return b }), nil
}

func (s *state) BlocksBetween(_ context.Context, from, to wire.LayerID) ([]read.Block, error) {
	defer s.node.net.lock()()
	out := slices.DeleteFunc(slices.Clone(s.feed), func(b read.Block) bool { return b.Layer < from || b.Layer > to })
	slices.SortFunc(out, func(a, b read.Block) int {
		return cmp.Or(cmp.Compare(a.Layer, b.Layer), cmp.Compare(a.Height, b.Height), wire.Compare20(a.ID, b.ID))
	})
	return out, nil
}

func (s *state) LastBlock(context.Context) (end read.BlocksEnd, _ error) {
	defer s.node.net.lock()()
	for _, b := range s.feed {
		end = read.BlocksEnd{Seq: b.Seq, Layer: max(end.Layer, b.Layer)}
	}
	return end, nil
}

func (s *state) LastApplied(context.Context) (wire.LayerID, bool, error) {
	defer s.node.net.lock()()
	return s.ledger.last, true, nil
}

func (s *state) LastAppliedBlock(context.Context) (wire.LayerID, error) {
	defer s.node.net.lock()()
	return s.lastBlock(), nil
}

// lastBlock returns the highest layer that was applied with a block; 0 if there is none.
func (s *state) lastBlock() wire.LayerID {
	layer := s.ledger.last
	for layer > 0 && wire.IsZero(s.ledger.applied[layer].block) {
		layer--
	}
	return layer
}

func (s *state) AppliedFrom(_ context.Context, from wire.LayerID) (out []read.Applied, _ error) {
	defer s.node.net.lock()()
	for layer := max(from, s.node.net.genesis); layer <= s.ledger.last; layer++ {
		a := s.ledger.applied[layer]
		out = append(out, read.Applied{Layer: layer, Block: a.block, Root: a.root})
	}
	return out, nil
}

func (s *state) FirstAppliedBlock(_ context.Context, from, to wire.LayerID) (*wire.Block, error) {
	defer s.node.net.lock()()
	for layer := from; layer <= to; layer++ {
		if id := s.ledger.applied[layer].block; !wire.IsZero(id) {
			return s.blocks[id], nil
		}
	}
	return nil, nil
}

func (s *state) TransactionsByID(_ context.Context, ids []wire.TransactionID) (out []read.Transaction, _ error) {
	defer s.node.net.lock()()
	for _, id := range ids {
		if tx := s.txs[id]; tx != nil {
			row := tx.Transaction
			if _, done := s.ledger.results[id]; done {
				row.Result = new(wire.TransactionResult)
			}
			out = append(out, row)
		}
	}
	return out, nil
}
