package postworker

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

// diskSummary describes a disk by the best copy of each identity. Logs and metrics count identities, and not copies.
type diskSummary struct {
	// readable has the copies with valid metadata, complete or not.
	readable []contract.PostData
	// damaged has the copies that cannot prove.
	damaged []damagedCopy
}

type damagedCopy struct {
	node   wire.NodeID
	reason string
}

// summarize relies on the order of an announcement: the first copy of each identity is its best copy.
func summarize(copies []contract.Copy) (summary diskSummary) {
	seen := make(map[wire.NodeID]bool)
	for _, c := range copies {
		owner := c.Data.Node
		if wire.IsZero(owner) || seen[owner] {
			continue
		}
		seen[owner] = true
		if !c.Invalid {
			summary.readable = append(summary.readable, c.Data)
		}
		if c.Flaw != "" {
			summary.damaged = append(summary.damaged, damagedCopy{node: owner, reason: c.Flaw})
		}
	}
	return summary
}
