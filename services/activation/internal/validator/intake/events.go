package intake

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// atxsInEvent is a small part of the buffer of an API stream, which receives them all at once. An event for each ATX
// would add three versions of an outbox row to it.
const atxsInEvent = 128

// recordTx retires local identities that are new among the malicious ones, and submits messages and
// the events of the stored rows.
func (in *Intake) recordTx(
	ctx context.Context, tx pgx.Tx, changes *db.Changes, newlyMalicious []wire.NodeID, current wire.EpochID,
	messages []contract.Outgoing,
) error {
	local := slices.DeleteFunc(slices.Clone(newlyMalicious), func(id wire.NodeID) bool { return !in.isLocal(id) })
	if len(local) > 0 {
		if err := guard.CancelTx(ctx, tx, local); err != nil {
			return err
		}
	}
	events, err := in.eventsOf(changes, newlyMalicious, current)
	if err != nil {
		return err
	}
	return outbox.AddTx(ctx, tx, append(events, messages...)...)
}

// eventsOf returns the events of rows that are being stored: ATXs that target the current epoch or
// a later one, new malicious identities, and local ones among those.
func (in *Intake) eventsOf(
	changes *db.Changes, newlyMalicious []wire.NodeID, current wire.EpochID,
) ([]contract.Outgoing, error) {
	var out []contract.Outgoing
	add := func(received int64, id string, body events.Body) error {
		m, err := events.New(contract.ActivationService, time.Unix(0, received), id, body)
		out = append(out, m)
		return err
	}
	recent := slices.DeleteFunc(slices.Clone(changes.ATXs), func(a db.ATX) bool {
		return a.Row.TargetEpoch() < current
	})
	for chunk := range slices.Chunk(recent, atxsInEvent) {
		ids := slicesx.Map(chunk, func(a *db.ATX) wire.ATXID { return a.Row.ID })
		if err := add(chunk[0].Row.Received, ids[0].String(), &events.ActivationStored{IDs: ids}); err != nil {
			return nil, err
		}
	}
	for _, id := range newlyMalicious {
		i := slices.IndexFunc(changes.Malicious, func(m db.Malicious) bool { return m.Node == id })
		received := changes.Malicious[i].Received
		if err := add(received, id.String(), &events.MalfeasanceStored{Node: id}); err != nil {
			return nil, err
		}
		if in.isLocal(id) {
			if err := add(received, id.String(), &events.LocalMalfeasance{Node: id}); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}
