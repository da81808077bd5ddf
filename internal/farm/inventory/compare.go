package inventory

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
)

// Checksums show that two files differ, but not where, or which of them is right. So a repair of the used copy reads
// the suspect files of the other copy, and computes the labels that differ. The verification then begins again.

// chooseComparison sets that repair as the work, unless the data needs any other.
func (p *Plan) chooseComparison() {
	differing := p.best((*Copy).awaitsComparison)
	if differing == nil || p.hasWork() {
		return
	}
	p.Work = farm.Work{Kind: contract.PostRepair, Target: p.Location, Source: asSource(differing.Location)}
	p.Suspects = differing.Suspects
}

func (c *Copy) awaitsComparison() bool { return len(c.Suspects) > 0 && c.IsRedundant() && c.Reachable }

// needOfDiffering is needOf for a redundant copy with suspect files.
func (p *Plan) needOfDiffering(c *Copy) (_ Need, because string) {
	const differs = "some of its files differed from the active copy"
	hasFailed := func(task farm.CopyTask) bool { return task.Kind == contract.PostRepair && task.Failed }
	switch {
	case !c.Reachable:
		return Unverifiable, differs + ", and must be compared; " + bringBackAdvice
	case slices.ContainsFunc(p.Observed.Tasks, hasFailed):
		return Unverifiable, differs + "; repairing them failed and is retried every hour; the worker's log for " +
			p.Place + " has the error"
	default:
		return AwaitsVerification, differs + ", so the node is searching for the wrong labels"
	}
}
