package guard

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Through has, for each guarded kind of slot, the last epoch or layer that may have been signed.
type Through map[signing.SlotKind]uint32

// LostUntil returns the last slots that rows may cover which were written until the given layer and
// epoch and then lost. Clocks may have been ahead by a layer; ATXs and beacon messages are signed
// for the next epoch; marriages have one slot for ever.
func LostUntil(layer wire.LayerID, epoch wire.EpochID) Through {
	t := Through{}
	for _, kind := range signing.Kinds() {
		if rule, _ := signing.RuleOf(kind); !rule.Guarded {
			continue
		}
		switch kind {
		case signing.SlotATX, signing.SlotBeaconFirst, signing.SlotBeaconFollowup:
			t[kind] = uint32(epoch) + 1
		case signing.SlotProposal, signing.SlotBallot, signing.SlotHare, signing.SlotCertify:
			t[kind] = uint32(layer) + 1
		default:
			t[kind] = math.MaxUint32
		}
	}
	return t
}

// Quarantine prevents an identity, or every identity if id is nil, from signing in slots up to
// through. A repeat can only extend it. After it returns, no signature for such a slot is made.
// Call it after restoring a database and before any service runs, and when an identity that signed
// elsewhere is added.
func Quarantine(ctx context.Context, db store.Beginner, id *wire.NodeID, through Through, reason string) error {
	return exclusively(ctx, db, func(tx pgx.Tx) error { return QuarantineTx(ctx, tx, id, through, reason) })
}

// QuarantineTx is Quarantine inside the transaction of Reinstate.
func QuarantineTx(ctx context.Context, tx pgx.Tx, id *wire.NodeID, through Through, reason string) error {
	node := []byte{}
	if id != nil {
		node = id[:]
	}
	var kinds []int16
	var majors []int64
	for _, kind := range signing.Kinds() {
		if major, ok := through[kind]; ok {
			kinds, majors = append(kinds, int16(kind)), append(majors, int64(major))
		}
	}
	if _, err := tx.Exec(ctx, statement("quarantine"), node, kinds, majors, reason); err != nil {
		return fmt.Errorf("quarantine: %w", err)
	}
	return nil
}
