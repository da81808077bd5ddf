package monitor

import (
	"fmt"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
)

// A dry run names by its path each existing copy for which another copy is given up.

// maxListedCopies is how many directories the effects of a change name, of each kind.
const maxListedCopies = 100

// Listed shortens a list of sentences about directories.
func Listed(sentences []string) []string {
	if len(sentences) <= maxListedCopies {
		return sentences
	}
	rest := fmt.Sprintf("And %d more like these.", len(sentences)-maxListedCopies)
	return append(sentences[:maxListedCopies:maxListedCopies], rest)
}

func pathOf(c *inventory.Copy) string { return withWorker(workerName(c.On.Place.Worker), c.Dir) }

const notWritten = "which the node did not write; make sure that it is not a backup or in a recycle bin"

// describeSuccessor says on which copy the deletion of another relies.
func describeSuccessor(plan *inventory.Plan, deleted *inventory.Copy) string {
	switch {
	case plan.Used == nil, deleted == plan.Used:
		return "once its identity has moved"
	case plan.AwaitsAdoption():
		return "whose identity uses its copy in " + pathOf(plan.Used) + ", " + notWritten
	default:
		return "whose identity uses its copy in " + pathOf(plan.Used)
	}
}

// adoptUsedCopies changes datasets as a drain or a move does, and describes the copies that it adopts.
func adoptUsedCopies(planner *inventory.Farm, datasets []farm.Dataset) (effects []string) {
	for i := range datasets {
		plan := planner.Decide(&datasets[i])
		if !plan.AwaitsAdoption() {
			continue
		}
		plan.Used.Adopted = true
		if len(plan.Copies) > 1 {
			effects = append(effects, fmt.Sprintf("An identity will stay on %s, %s.", pathOf(plan.Used), notWritten))
		}
	}
	return effects
}

// nameExistingCopy says what a move does with a copy that another disk has already.
func (m *Moves) nameExistingCopy(plan *inventory.Plan) {
	if arrived := plan.Arrived(); arrived != nil {
		m.Arrived = append(m.Arrived, fmt.Sprintf("An identity will move to its copy in %s.", pathOf(arrived)))
	} else if found := plan.PassedOver(); found != nil {
		m.PassedOver = append(m.PassedOver, fmt.Sprintf("%s is not used, because the node did not write it. To use "+
			"it, first rename it to %s/%s.", pathOf(found), found.On.Status.Path, plan.Observed.Node))
	}
}
