package engine

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// ActiveSets validates and stores sets that were fetched under their hashes (spec 06
// §5.5). Their ATXs are fetched when a ballot needs the weight. An internal error
// replaces all results.
func (e *Engine) ActiveSets(ctx context.Context, objects []contract.FetchedObject) ([]validation.Result, error) {
	out := make([]validation.Result, len(objects))
	var rows []db.ActiveSet
	var at []int
	for i := range objects {
		set := new(wire.EpochActiveSet)
		err := codec.Decode(objects[i].Body, set)
		if err == nil {
			err = proposal.CheckActiveSet(set.Set, objects[i].Hash)
		}
		if err != nil {
			out[i] = validation.Result{Action: validation.Reject, Rule: "active_set", Detail: err.Error()}
			continue
		}
		rows, at = append(rows, db.ActiveSet{ID: objects[i].Hash, Epoch: set.Epoch, Blob: objects[i].Body}),
			append(at, i)
	}
	if len(rows) > 0 {
		if err := e.deps.DB.InsertActiveSets(ctx, rows); err != nil {
			return nil, err
		}
	}
	for _, i := range at {
		out[i] = validation.Result{Action: validation.Accept}
	}
	return out, nil
}
