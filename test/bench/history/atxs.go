package history

import (
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// Ticks is the length of a PoET round.
	Ticks = 256
	// indexBytes and memberNodes give an ATX the 960 bytes that it has in mainnet.
	indexBytes, memberNodes = 162, 17
	// longestATX has room for the first ATX of an identity, so that no buffer has to grow.
	longestATX = 1280
)

func (e *epoch) units(identity int) uint32 {
	if identity < heavy {
		return uint32(heavyShare * e.size / heavy)
	}
	return 1
}

// ticksOf makes the anchor higher than the other ATXs.
func ticksOf(identity int) uint64 {
	if identity == 0 {
		return Ticks + 1
	}
	return Ticks
}

func (e *epoch) weight(identity int) uint64 { return uint64(e.units(identity)) * ticksOf(identity) }

func (e *epoch) totalWeight() uint64 {
	return e.weight(0) + (heavy-1)*e.weight(1) + uint64(e.size-heavy)*e.weight(heavy)
}

// baseHeight returns the base height of all ATXs for an epoch, which is also the height of its blocks.
func baseHeight(target wire.EpochID) uint64 { return uint64(target-firstEpoch) * ticksOf(0) }

// slots returns the number of an identity's slots.
func (h *History) slots(e *epoch, identity int) uint32 {
	p := &h.params
	slots, _ := proposal.Slots(e.weight(identity), p.MinimalActiveSetWeight(e.id), e.totalWeight(),
		p.LayerAverageSize, p.LayersPerEpoch) // the total is not zero
	return slots
}

// sequence returns the number of ATXs that an identity has for the epochs before one.
func (h *History) sequence(target wire.EpochID, identity int) (n uint64) {
	for ; identity < h.size.atxs(target-1); target-- {
		n++
	}
	return n
}

// chained returns the ATXs of some identities without their proofs, as successors of those for the epoch before.
func (h *History) chained(e *epoch, from, to int) []wire.ActivationTxV1 {
	atxs := make([]wire.ActivationTxV1, to-from)
	positioning := h.params.Genesis.GoldenATX()
	if before := h.epochs[e.id-1]; before != nil {
		positioning = before.anchor
		for i, id := range before.atxs.read(from, min(to, before.size)) {
			atxs[i].PrevATXID = wire.ATXID(id)
		}
	}
	for i, key := range h.keys.read(from, to) {
		a := &atxs[i]
		a.PublishEpoch = e.id - 1
		a.Sequence = h.sequence(e.id, from+i)
		a.PositioningATXID = positioning
		a.SmesherID = wire.NodeID(key)
		a.NumUnits = e.units(from + i)
		a.Coinbase = h.coinbase(from+i, a.SmesherID)
	}
	return atxs
}

// pastATXs returns the ATXs at some positions of an epoch.
func (h *History) pastATXs(e *epoch, from, to int) []wire.ActivationTxV1 {
	atxs := h.chained(e, from, to)
	golden := h.params.Genesis.GoldenATX()
	metadata := &wire.PostMetadataV1{LabelsPerUnit: h.params.Post.LabelsPerUnit}
	metadata.Challenge = new(pastRound(e.id).Ref())[:]
	for i := range atxs {
		a := &atxs[i]
		identity := from + i
		if e.id > h.Current() && identity >= h.firstReturning() {
			a.SmesherID = noise32("newcomer", identity)
			a.PrevATXID = wire.ATXID{}
			a.Sequence = 0
		}
		random := noise("atx", uint32(e.id), identity)
		post := func() *wire.PostV1 {
			p := &wire.PostV1{Indices: make([]byte, indexBytes), Pow: random.Uint64() >> 40}
			fill(random, p.Indices)
			return p
		}
		a.NIPost = &wire.NIPostV1{Post: post(), PostMetadata: metadata}
		a.NIPost.Membership = wire.MerkleProofV1{Nodes: make([]wire.Hash32, memberNodes), LeafIndex: uint64(identity)}
		fill(random, bytesOf(a.NIPost.Membership.Nodes), a.Signature[:])
		if wire.IsZero(a.PrevATXID) {
			a.CommitmentATXID = &golden
			a.NodeID = &a.SmesherID
			a.InitialPost = post()
		}
		if nonce := e.nonce(identity); a.NodeID != nil || nonce != h.epochs[e.id-1].nonce(identity) {
			a.VRFNonce = &nonce
		}
	}
	return atxs
}

// pastRound returns the PoET proof of the ATXs for an epoch.
func pastRound(target wire.EpochID) *wire.PoetProofMessage {
	m := &wire.PoetProofMessage{PoetServiceID: make([]byte, 32), RoundID: (target - firstEpoch).String()}
	m.Root = make([]byte, 32)
	m.LeafCount = Ticks
	fill(noise("round", uint32(target), 0), m.Root, m.Statement[:])
	return m
}

// atxRows returns the rows of the ATXs at some positions of an epoch.
func (h *History) atxRows(e *epoch, from, to int) []history.ATX {
	rows := make([]history.ATX, to-from)
	ids := e.atxs.read(from, to)
	atxs := h.pastATXs(e, from, to)
	// They arrive early enough to be graded as good.
	received := h.params.Clock().Start(h.params.FirstLayer(e.id - 1))
	for i := range rows {
		a := &atxs[i]
		identity := from + i
		blob, _ := codec.Append(make([]byte, 0, longestATX), a) // it is within all limits
		rows[i] = history.ATX{
			ID: wire.ATXID(ids[i]), PublishEpoch: a.PublishEpoch, NodeID: a.SmesherID,
			Received: received.Add(time.Duration(identity) * time.Microsecond),
			Units:    a.NumUnits, Weight: e.weight(identity), BaseHeight: baseHeight(e.id), Ticks: ticksOf(identity),
			Sequence: a.Sequence, VRFNonce: e.nonce(identity), Coinbase: a.Coinbase, Commitment: a.CommitmentATXID,
			Version: 1, Blob: blob,
		}
		if identity == 0 {
			rows[i].Validity = 1 // or the search for a positioning ATX would verify its noise
		}
	}
	return rows
}
