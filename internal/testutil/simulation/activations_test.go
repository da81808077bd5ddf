package simulation

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// activations are the tables of a node's activation service (db.Activation of consensus). The
// network's lock guards them.
type activations struct {
	node      *node
	atxs      []received // in the order of their arrival
	stored    map[wire.ATXID]*activation
	malicious []proof
}

// received is an ATX with its arrival.
type received struct {
	*activation
	at time.Time
}

// proof shows that an identity is malicious.
type proof struct {
	id  wire.NodeID
	raw []byte
	at  time.Time
}

// serveActivation serves the subjects of activation that consensus and gossip use.
func (p *process) serveActivation() {
	c := p.activation
	serve(p, c, contract.Sign(replica), p.sign)
	serve(p, c, contract.ProveVRF(replica), p.prove)
	serve(p, c, contract.Witness(), func(contract.WitnessRequest) (none contract.None, _ error) { return none, nil })
	serve(p, c, contract.ReportMalfeasance(), p.report)
	serve(p, c, contract.GossipIn(contract.TopicATX), func(m contract.PeerMessage) (validation.Result, error) {
		if status, _ := p.status.Latest(); !status.Synced && !status.ATXSynced {
			return validation.Result{Action: validation.Ignore}, nil
		}
		return p.acceptATX(p.net.blobs[wire.Sum(m.Body)])
	})
	serve(p, c, contract.SyncIn(wire.HintATX), func(o contract.FetchedObject) (validation.Result, error) {
		if a := p.net.blobs[wire.Sum(o.Body)]; a != nil && a.id == wire.ATXID(o.Hash) {
			return p.acceptATX(a)
		}
		return p.acceptATX(nil)
	})
	proofs := &malfeasance.Validator{Verifier: p.net.verifier, Reader: &p.activations}
	serve(p, c, contract.GossipIn(contract.TopicMalfeasance), func(m contract.PeerMessage) (validation.Result, error) {
		return p.convict(proofs.ValidateGossip(m.Body, false))
	})
	serve(p, c, contract.SyncIn(wire.HintMalfeasance), func(o contract.FetchedObject) (validation.Result, error) {
		return p.convict(proofs.ValidateSync(o.Body, wire.NodeID(o.Hash)))
	})
}

// replica is the name of each node's only activation.
const replica = "main"

func (p *process) sign(r contract.SignRequest) (reply contract.SignReply, _ error) {
	for _, item := range r.Items {
		request := signing.RequestOf(signing.Domain(item.Domain), item.Body)
		signature := p.net.identities[item.NodeID].sign(request)
		p.net.valid.add(signed(signing.Domain(item.Domain), item.NodeID, item.Body, signature))
		reply.Results = append(reply.Results, contract.SignResult{Outcome: contract.Signed, Signature: signature})
	}
	return reply, nil
}

func (p *process) prove(r contract.VRFRequest) (reply contract.VRFReply, _ error) {
	for _, item := range r.Items {
		proof := p.net.identities[item.NodeID].prove(item.Message)
		reply.Results = append(reply.Results, contract.VRFResult{Outcome: contract.Signed, Proof: proof})
	}
	return reply, nil
}

// publishATXs publishes the ATXs of the epoch in its middle, or in the first layer after it in which
// the node runs. In a launched network, the identities need the PoETs.
func (p *process) publishATXs(layer wire.LayerID) {
	if p.net.launched {
		for _, i := range p.identities {
			p.followPoETs(i)
		}
		return
	}
	epoch := p.net.params.Epoch(layer)
	if layer.Ordinal(p.net.params.LayersPerEpoch) < p.net.params.LayersPerEpoch/2 {
		return
	}
	for _, i := range p.identities {
		if i.published < epoch {
			p.publishATX(i, epoch)
		}
	}
}

func (p *process) publishATX(i *identity, epoch wire.EpochID) *activation {
	a := i.activate(epoch)
	_, _ = p.acceptATX(a)
	p.publish(contract.TopicATX, a.blob)
	return a
}

// acceptATX stores an ATX that an identity has made; all others are nil.
func (p *process) acceptATX(a *activation) (validation.Result, error) {
	if a == nil {
		return validation.Result{Action: validation.Reject, Rule: "malformed"}, nil
	}
	if p.activations.add(a, p.now()) {
		p.notify(p.activation, contract.FeedATXs)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// add reports whether an ATX is new.
func (t *activations) add(a *activation, at time.Time) bool {
	if t.stored[a.id] != nil {
		return false
	}
	t.stored[a.id], t.atxs = a, append(t.atxs, received{a, at})
	return true
}

// report stores a proof of this node and publishes it, except a proof about hare's messages, which peers
// have seen.
func (p *process) report(proof wire.MalfeasanceProof) (validation.Result, error) {
	raw := codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: proof})
	proofs := &malfeasance.Validator{Verifier: p.net.verifier, Reader: &p.activations}
	result, err := p.convict(proofs.ValidateGossip(raw, false))
	if result.Action == validation.Accept && proof.Type != wire.HareEquivocation {
		p.publish(contract.TopicMalfeasance, raw)
	}
	return result, err
}

// convict stores a new proof.
func (p *process) convict(out malfeasance.Outcome) (validation.Result, error) {
	if e := out.Effects; e != nil {
		p.net.check(p.net.identities[e.NodeID].faults.to > 0, p.node, "proof against honest identity %v", e.NodeID)
		p.activations.malicious = append(p.activations.malicious, proof{e.NodeID, e.Store, p.now()})
		p.notify(p.activation, contract.FeedMalicious)
	}
	return validation.Of(out.Action, out.Err)
}

// proof returns the proof against an identity, or nil.
func (t *activations) proof(id wire.NodeID) *proof {
	if at := slices.IndexFunc(t.malicious, func(p proof) bool { return p.id == id }); at >= 0 {
		return &t.malicious[at]
	}
	return nil
}

// HasATX implements malfeasance.Reader.
func (t *activations) HasATX(id wire.NodeID) (bool, error) {
	return slices.ContainsFunc(t.atxs, func(r received) bool { return r.owner.id == id }), nil
}

// Commitment implements malfeasance.Reader.
func (t *activations) Commitment(wire.NodeID) (wire.ATXID, bool, error) {
	return wire.ATXID{}, false, nil
}

// Malicious implements malfeasance.Reader.
func (t *activations) Malicious(id wire.NodeID) (bool, error) { return t.proof(id) != nil, nil }

// feed returns rows after a position, which is their number.
func feed[Row, Out any](rows []Row, after int64, limit int, convert func(seq int64, row Row) Out) (out []Out) {
	for seq := after + 1; seq <= int64(len(rows)) && len(out) < limit; seq++ {
		out = append(out, convert(seq, rows[seq-1]))
	}
	return out
}

func indexed(seq int64, r received) read.Indexed {
	return read.Indexed{Seq: seq, Target: r.publish + 1, Entry: atxcache.Entry{
		ID: r.id, NodeID: r.owner.id, Weight: r.weight, BaseHeight: r.base, Ticks: ticks, Nonce: r.nonce,
		Received: r.at.UnixNano(), Units: r.owner.units,
	}}
}

func (t *activations) ATXsAfter(_ context.Context, after int64, limit int) ([]read.Indexed, error) {
	defer t.node.net.lock()()
	return feed(t.atxs, after, limit, indexed), nil
}

func (t *activations) ATXsByID(_ context.Context, ids []wire.ATXID) (out []read.ATX, _ error) {
	defer t.node.net.lock()()
	for _, id := range ids {
		if a := t.stored[id]; a != nil {
			out = append(out, read.ATX{ID: id, PublishEpoch: a.publish, Node: a.owner.id})
		}
	}
	return out, nil
}

func (t *activations) LastATXSeq(context.Context) (int64, error) {
	defer t.node.net.lock()()
	return int64(len(t.atxs)), nil
}

func (t *activations) MaliciousAfter(_ context.Context, after int64, limit int) ([]read.Malicious, error) {
	defer t.node.net.lock()()
	return feed(t.malicious, after, limit, func(seq int64, p proof) read.Malicious {
		return read.Malicious{Seq: seq, Node: p.id, Received: p.at.UnixNano()}
	}), nil
}

func (t *activations) EpochATXs(
	ctx context.Context, publish wire.EpochID, after int64, yield func([]read.Indexed),
) error {
	rows, err := t.ATXsAfter(ctx, after, math.MaxInt)
	if rows = slices.DeleteFunc(rows, func(r read.Indexed) bool { return r.Target != publish+1 }); len(rows) > 0 {
		yield(rows)
	}
	return err
}

func (t *activations) CountATXs(ctx context.Context, publish wire.EpochID) (count int64, _ error) {
	err := t.EpochATXs(ctx, publish, 0, func(rows []read.Indexed) { count += int64(len(rows)) })
	return count, err
}

func (t *activations) RecentATXs(_ context.Context, ids []wire.NodeID, from wire.EpochID) (out []wire.ATXID, _ error) {
	defer t.node.net.lock()()
	for _, r := range t.atxs {
		if r.publish >= from && slices.Contains(ids, r.owner.id) {
			out = append(out, r.id)
		}
	}
	return out, nil
}

func (t *activations) HeldIdentities(context.Context) (out []read.HeldIdentity, _ error) {
	defer t.node.net.lock()()
	for _, i := range t.node.identities {
		out = append(out, read.HeldIdentity{Node: i.id, Replica: replica})
	}
	return out, nil
}

func (t *activations) LocalIdentities(context.Context) (map[wire.NodeID]bool, error) {
	defer t.node.net.lock()()
	local := make(map[wire.NodeID]bool)
	for _, i := range t.node.identities {
		local[i.id] = true
	}
	return local, nil
}

func (*activations) Suspects(context.Context) ([]wire.NodeID, error) { return nil, nil }
