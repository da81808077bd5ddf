package records

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
)

// Rules is the part of a worker's backup with the parameters of the identity's ATXs. Unlike the node's own copies of
// them, it moves with the identity.
type Rules struct {
	// PostRules is empty if they are not known.
	PostRules string `json:"post_rules,omitempty"`
}

// Check fails if a network has other rules. With harder ones an old ATX is malfeasance, and with easier ones a new ATX.
func (r Rules) Check(n *network.Params) error {
	if configured := atx.PostRules(n); r.PostRules != "" && r.PostRules != configured {
		return fmt.Errorf("different PoST parameters could get the identity cancelled: it used %s, "+
			"but the configuration has %s", r.PostRules, configured)
	}
	return nil
}
