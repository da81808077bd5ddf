package launch

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/oldproofs"
)

// errUnverifiable is returned if the history cannot show that the PoST parameters are the old ones.
var errUnverifiable = errors.New("the PoST parameters cannot be verified, and if they differ from the old network's, " +
	"anyone could get its identities cancelled; use a state.sql with all proofs, or make sure that the configuration " +
	"has the old nodes' settings and add --trust-post-parameters")

// verifyProofs fails unless the PoST parameters are known to be the same as in the old network.
func (n *Network) verifyProofs(ctx context.Context, o *Options) error {
	// The parameters of a public network are known, so they need no proofs.
	if published, err := oldproofs.Published(&n.Params); published {
		return err
	}
	var found oldproofs.Result
	if n.old.layer > 0 { // only a database has proofs; a checkpoint has none
		db, err := historyfile.OpenSnapshot(ctx, o.Checkpoint, n.Params)
		if err != nil {
			return err
		}
		defer db.Close()
		if o.Pow == nil {
			pow := oldproofs.NewPow()
			defer pow.Close()
			o.Pow = pow
		}
		if found, err = oldproofs.Check(ctx, &n.Params, o.Pow, db.HonestATXs(ctx)); err != nil {
			return err
		}
	}
	if found.Invalid > 0 {
		n.notef("%d ATXs have an invalid label. Their identities can be cancelled, as in the old network.",
			found.Invalid)
	}
	lacksProofs := found.Verified == 0 || found.Unverified > 0
	if lacksProofs && !o.TrustPost {
		return fmt.Errorf("it lacks the ATX proofs, so %w", errUnverifiable)
	}
	return nil
}
