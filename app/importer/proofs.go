package importer

import (
	"context"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/pkg/post"
)

// VerifyProofs fails if the identities have made their ATXs with other PoST parameters than the configured ones.
func (p *Plan) VerifyProofs(ctx context.Context, pow post.PowHasher) error {
	// The parameters of a public network are known, so they need no proofs.
	if published, err := oldproofs.Published(&p.network); published {
		return err
	}
	_, err := oldproofs.Check(ctx, &p.network, pow, func(yield func(history.ATX, error) bool) {
		for _, i := range p.Identities {
			for _, a := range i.atxs {
				if !i.Malicious && !yield(a, nil) {
					return
				}
			}
		}
	})
	return err
}
