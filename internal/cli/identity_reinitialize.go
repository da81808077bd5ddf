package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/services/activation"
)

func identityReinitialize(e *env) *cobra.Command {
	f := newIdentityFlags("reinitialize NAME.key [flags]", "initialize lost PoST data again", `Has missing or damaged PoST data initialized again. Without this command a node waits
	for data that an identity had before, since its disk may not be mounted. Only missing labels
	are computed; postdata_metadata.json is restored from existing ones. Delete a corrupt label
	file first; "smeshery post verify" finds it. A running node starts within seconds, another
	at its next start.`).withDatabase()
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		if err := f.parse(args, 1, 1); err != nil {
			return exitError, err
		}
		k, err := f.find(f.rest[0])
		if err != nil {
			return exitError, err
		}
		db, done, err := f.open(ctx, true)
		if err != nil {
			return exitError, err
		}
		defer done()
		if err := activation.Reinitialize(ctx, db, k.Key.NodeID()); err != nil {
			return exitError, err
		}
		fmt.Fprintf(e.stdout, "missing PoST data of %s will be initialized again\n", k.Key.NodeID())
		return exitOK, nil
	})
}
