package checkpoint

import "github.com/smeshery/smeshery/pkg/wire"

// Version is the version of the file format.
const Version = "https://spacemesh.io/checkpoint.schema.json.1.0"

// Batch is a part of a decoded checkpoint.
type Batch struct {
	// Accounts have the layer before the restore layer as their version.
	Accounts  []wire.Account
	ATXs      []ATX
	Marriages []Marriage
}

// ATX is an ATX in a checkpoint. It has no blob: nodes trust it after a restore and
// cannot serve it to peers.
type ATX struct {
	ID           wire.ATXID
	PublishEpoch wire.EpochID
	// Commitment is zero if the database row has none.
	Commitment wire.ATXID
	// Marriage is zero if the ATX refers to none.
	Marriage       wire.ATXID
	VRFNonce       uint64
	BaseTickHeight uint64
	TickCount      uint64
	Smesher        wire.NodeID
	Sequence       uint64
	Coinbase       wire.Address
	// NumUnits is the sum of the effective units of all identities.
	NumUnits uint32
	// Units has the units of each identity.
	Units map[wire.NodeID]uint32
}

// Weight returns the weight of the ATX. It is always computed, because go-spacemesh
// does not store it after a restore (spec 07 §11.6).
func (a *ATX) Weight() uint64 { return uint64(a.NumUnits) * a.TickCount }

// Marriage is one certificate of a marriage.
type Marriage struct {
	ID        int64
	ATX       wire.ATXID
	Index     int
	Smesher   wire.NodeID
	MarriedTo wire.NodeID
	Signature wire.EdSignature
}

// EffectiveGenesis returns the last layer that is applied after a restore (spec 07 §11.6).
func EffectiveGenesis(restore wire.LayerID) wire.LayerID { return restore - 1 }

// Recovery reports whether a node with the configured layer restore must restore a
// checkpoint, and its effective genesis afterwards. stored is the restore layer of its
// database, 0 if it was never restored (spec 07 §11.5).
func Recovery(stored, restore wire.LayerID) (needed bool, genesis wire.LayerID) {
	if stored >= restore {
		return false, EffectiveGenesis(stored)
	}
	return true, EffectiveGenesis(restore)
}
