package inventory

import (
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/shell"
)

// A move without a source waits, however long. Nobody can tell a dead disk from one that returns in a minute, so only
// an operator decides that its labels are computed again (docs/design/storage.md).

// bestSource returns the best copy whose labels can be copied to a copy of some units; nil if there is none.
func (p *Plan) bestSource(units uint32) *Copy {
	isUsed := func(c *Copy) bool { return c == p.Used && !c.Invalid }
	canSupply := func(c *Copy) bool {
		hasTheLabels := isUsed(c) || p.isFullReplica(c) && !p.hasFailedTrial(c)
		return hasTheLabels && p.isReadable(c)
	}
	isComplete := func(c *Copy) bool { return c.Complete }
	isLargeEnough := func(c *Copy) bool { return c.Units >= units }
	return p.best(canSupply, prefer(isComplete), prefer((*Copy).isVerified), prefer(isLargeEnough), prefer(isUsed))
}

// isReadable reports whether a task can read a copy. A task that does so shows it, even if the node hears nothing from
// the worker of that copy.
func (p *Plan) isReadable(c *Copy) bool {
	task := p.OpenInit()
	isBeingRead := task.Running && task.Source == asSource(c.Location)
	return c.Reachable || isBeingRead && c.On.Available()
}

// chooseSupply decides whether the work of a move copies, computes or waits. source may be nil.
func (p *Plan) chooseSupply(source *Copy) {
	isRepair := p.Work.Kind == contract.PostRepair
	hasLostLabels := source == nil || p.wasComplete() && !source.Complete
	if hasLostLabels && !isRepair {
		p.MayCompute = p.Observed.MayCompute || p.Reinitialize || !p.hasBegun()
		p.AwaitsSource = !p.MayCompute
	}
	if source == nil || p.AwaitsSource {
		return
	}
	p.ByCopying = true
	mayHaveSameDamage := isRepair && !source.isVerified()
	if !mayHaveSameDamage {
		p.Work.Source = asSource(source.Location)
	}
}

// moveCommand returns the command that requests the move again, in quotes.
func (p *Plan) moveCommand() string {
	command := shell.Command("smeshery", "identity", "move", p.Observed.Node.String(), p.Observed.MoveTo)
	if p.Home.Draining {
		command = drainCommand(p.Home)
	}
	if p.Used != nil && p.Used.Deletable > 0 { // each request replaces the confirmations
		command += " --delete"
	}
	return `"` + command + `"`
}

// commandFor returns a subcommand of "smeshery identity" for this identity, in quotes.
func (p *Plan) commandFor(subcommand string) string {
	return fmt.Sprintf(`"smeshery identity %s %.10s"`, subcommand, p.Observed.Node.String())
}

func drainCommand(disk *farm.Disk) string {
	command := "smeshery disk drain " + shell.Quote(disk.Place.String())
	if disk.DrainTo != "" {
		command += " --to " + shell.Quote(disk.DrainTo)
	}
	if disk.KeepsDevice {
		command += " --keep-device"
	}
	return command
}
