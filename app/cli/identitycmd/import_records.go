package identitycmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/importer"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// importStopped imports the documents of any source into a stopped node, in one transaction. plans are the old nodes
// that they were read from, if any. then gets the identities that lack their last ATX.
func (m *importFlags) importStopped(
	ctx context.Context, ui *terminal.UI, params network.Params, description string, docs []*records.Document,
	plans []*importer.Plan, then func(waiting []wire.NodeID) error,
) error {
	if err := ui.Confirm(*m.yes, m.confirmation()); err != nil {
		return err
	}
	return m.transfer(ctx, params, description, func(t activation.Transfer) error {
		if err := cmp.Or(copyMissing(ctx, ui, t.DB, plans), checkStillStopped(plans)); err != nil {
			return err
		}
		if err := t.Import(ctx, docs...); err != nil {
			return err
		}
		waiting, err := t.Waiting(ctx, slicesx.Map(docs, func(d **records.Document) wire.NodeID {
			return (*d).Identity
		}))
		if err != nil {
			return err
		}
		return then(waiting)
	})
}

// copyMissing adds the ATXs that this node lacks to the documents of plans.
func copyMissing(ctx context.Context, ui *terminal.UI, db *store.DB, plans []*importer.Plan) error {
	for _, plan := range plans {
		atxs, err := plan.CopyMissing(ctx, func(id wire.ATXID) bool {
			found, err := read.ATXsByID(ctx, db, []wire.ATXID{id})
			return err == nil && len(found) > 0
		})
		if err != nil {
			return err
		}
		if atxs > 0 {
			fmt.Fprintf(ui.Stdout,
				"copied %d ATXs that this node does not have; they will be validated at its next start\n", atxs)
		}
	}
	return nil
}
