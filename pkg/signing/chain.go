package signing

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Link names an ATX of an identity. The zero Link is what the identity's initial ATX builds on.
type Link struct {
	Publish wire.EpochID
	ID      wire.ATXID
}

// LastATX returns the publish epoch of the last ATX that the identity signed, and false if it has signed none.
func (r *Record) LastATX() (wire.EpochID, bool) {
	signed := &r.kinds[SlotATX-1]
	return wire.EpochID(signed.lowest()), signed.n > 0
}

// EndsWith reports whether an ATX is the last one that the identity signed in the network with the given prefix. The
// next ATX must build on that one, because two ATXs with one predecessor are malfeasance (spec 04 §15.2).
//
// The signed bytes of an ATX consist of its id, so their hash in the record identifies it. Where the record lacks the
// hash, the epoch identifies it.
func (r *Record) EndsWith(prefix []byte, atx Link) bool {
	epoch, signed := r.LastATX()
	if !signed || wire.IsZero(atx.ID) {
		return !signed && wire.IsZero(atx.ID)
	}
	hash := r.kinds[SlotATX-1].list[0].Hash
	if wire.IsZero(hash) {
		return atx.Publish == epoch
	}
	v := NewVerifier(prefix)
	v1 := codec.MustEncode(&wire.ATXMetadata{PublishEpoch: epoch, MsgHash: wire.Hash32(atx.ID)})
	return hash == wire.Sum(v.message(nil, ATX, v1)) || hash == wire.Sum(v.message(nil, ATX, atx.ID[:]))
}

// Extend records an ATX if it is of a later epoch than the last one, also if its slot is closed.
func (r *Record) Extend(publish wire.EpochID, hash wire.Hash32) {
	if last, signed := r.LastATX(); !signed || last < publish {
		r.Add(Slot{Kind: SlotATX, Major: uint32(publish)}, hash)
	}
}

// Predecessor returns the ATX on which the ATX of a request builds; it is zero for an initial ATX. ok is false for
// any other request, and for an ATX that continues the chains of several identities or marries them: the record of
// one identity cannot show that this is safe.
func Predecessor(request Request) (previous wire.ATXID, ok bool) {
	switch r := request.(type) {
	case SignATXv1:
		return r.ATX.PrevATXID, true
	case SignATXv2:
		if len(r.ATX.PreviousATXs) == 1 {
			previous = r.ATX.PreviousATXs[0]
		}
		return previous, len(r.ATX.PreviousATXs) <= 1 && len(r.ATX.Marriages) == 0 && r.ATX.MarriageATX == nil
	}
	return previous, false
}
