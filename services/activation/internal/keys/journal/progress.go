package journal

import (
	"fmt"
	"path/filepath"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ProgressFile returns the file in a directory of keys in which an identity's worker backs up its progress.
func ProgressFile(keys string, id wire.NodeID) string {
	return filepath.Join(keys, Dir, id.String()+".json")
}

// Rules is the part of a ProgressFile with the parameters of the identity's ATXs. Unlike the node's own copies of
// them, it moves with the identity.
type Rules struct {
	// PostRules is empty if they are not known.
	PostRules string `json:"post_rules,omitempty"`
}

// Check fails if a network has other rules. With harder ones an old ATX is malfeasance, and with easier ones a new ATX.
func (r Rules) Check(n *network.Params) error {
	if configured := atx.PostRules(n); r.PostRules != "" && r.PostRules != configured {
		return fmt.Errorf("other PoST parameters could cancel the identity: it has used %s, but the configuration "+
			"has %s", r.PostRules, configured)
	}
	return nil
}
