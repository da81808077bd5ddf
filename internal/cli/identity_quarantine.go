package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation"
)

func identityQuarantine(e *env) *cobra.Command {
	f := newIdentityFlags("quarantine [flags]", "after a restore: sign nothing that may have been signed before",
		`Run it after every restore of the database, before any service uses it. A backup lacks
	the records of what was signed after it, so identities must not sign for layers and epochs
	that have begun. That costs rewards, but signing twice would cost the identities. A repeat
	extends the quarantine to now.

A node that detects that it was copied, moved or restored signs nothing until this command
was run. Stop it, and make sure that no other copy of it will ever start again.

Identities of the Kubernetes operator then sign only after you confirm their key transfer.`).withDatabase()
	moved := f.set.Bool("moved", false,
		"the node was stopped and moved, and no copy of it has run since: resume signing without quarantine")
	reason := f.set.String("reason", "restored", "`text` to store with the quarantine")
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		if err := f.parse(args, 0, 0); err != nil {
			return exitError, err
		}
		params, err := f.params()
		if err != nil {
			return exitError, err
		}
		if *moved {
			return exitOK, f.changeStopped(ctx, "Confirm that the node was moved", func(db *store.DB) error {
				err := activation.ConfirmMoved(ctx, db)
				if err == nil {
					fmt.Fprintln(e.stdout,
						"signing is enabled here; never start the node from its old directory or database again")
				}
				return err
			})
		}
		description := fmt.Sprintf("Quarantine all identities: %.200q", *reason)
		return exitOK, f.changeStopped(ctx, description, func(db *store.DB) error {
			q, err := activation.QuarantineRestored(ctx, db, &params, time.Now(), *reason)
			if err != nil {
				return err
			}
			fmt.Fprintf(e.stdout, "signing is disabled for layers up to %d, and for ATXs of epochs up to %d\n",
				q.Layer, q.Epoch)
			if q.KeyTransfers > 0 {
				fmt.Fprintf(e.stdout, "identities of the Kubernetes operator that sign only after you confirm their "+
					"key transfer: %d; see kubectl get identities\n", q.KeyTransfers)
			}
			return nil
		})
	})
}
