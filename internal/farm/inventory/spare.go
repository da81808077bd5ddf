package inventory

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/farm"
)

// A copy is spare only if the used copy was verified while this one was out of reach (docs/design/storage.md). Names
// and paths do not tell that two copies are independent, and a worker's word does not tell that a copy exists. So what
// the workers report can only make a copy redundant, which is the condition for such a verification.

// marginsPerEpoch gives the time before a proof in which no files are hidden: 12 hours on mainnet.
const marginsPerEpoch = 28

// unmountAdvice is why a copy is needed whose worker cannot rename its files.
const unmountAdvice = "its files cannot be hidden while the active copy is verified; unmount its disk instead"

// Need says whether a copy must be kept. Each value is a step from the one before towards Spare.
type Need uint8

// Needs.
const (
	// Needed: the copy may have labels that the used copy lacks.
	Needed Need = iota
	// Unverifiable: the copy is redundant, but something keeps the node from verifying that.
	Unverifiable
	// AwaitsVerification: the copy is redundant, and needed only until the node has verified the used copy.
	AwaitsVerification
	// Spare: the copy has no labels, or the used copy was verified without it.
	Spare
)

// IsRedundant reports whether the used copy has all labels of a copy, as far as the workers say.
func (c *Copy) IsRedundant() bool { return c.Need != Needed }

// needOf decides whether a copy is spare, and otherwise why it must be kept.
func (p *Plan) needOf(c *Copy) (_ Need, because string) {
	used := p.Used
	switch {
	case c.Invalid:
		return Needed, "its labels are unknown"
	case c == used:
		return Needed, "it is the best copy of its labels"
	case p.Work.Target.Covers(c.Location), slices.Contains(p.Trials, c.Location):
		return Needed, "the node is working on it"
	case c.Bytes == 0:
		return Spare, ""
	case !p.isUsedCopyAtHand():
		return Needed, "no complete copy is available"
	case c.Commitment != used.Commitment:
		return Needed, "its commitment differs from the active copy's"
	case c.Extent > p.farm.bytes(used.Units):
		return Needed, fmt.Sprintf("it has labels beyond the active copy's %d units; let the identity grow",
			used.Units)
	case mayBeSameFiles(c, used):
		return Needed, "it may be the same files as the active copy on " + used.Place
	case used.On.Draining:
		return Needed, "the active copy is on a drained disk"
	case used.Leaving:
		return Needed, "the active copy is about to move"
	default:
		return p.needOfRedundant(c)
	}
}

// needOfRedundant is needOf for a copy with labels, all of which the used copy seems to have.
func (p *Plan) needOfRedundant(c *Copy) (_ Need, because string) {
	switch used := p.Used; {
	case !p.isDependable(used):
		return Unverifiable, p.whyNotDependable(c)
	case !used.isVerified() || used.Due:
		because = "the active copy on " + used.Place + " is not verified yet"
		if used.Failure != "" {
			return Unverifiable, because
		}
		return AwaitsVerification, because
	case c.SpareFor == used.ID:
		return Spare, ""
	case len(c.Suspects) > 0:
		return p.needOfDiffering(c)
	case p.isUnmounted(c) && p.doubtAboutUnmounted() != "":
		return Unverifiable, p.doubtAboutUnmounted()
	case c.Obstacle != "":
		return Unverifiable, c.Obstacle + "; once that is resolved, repeat the command"
	case c.ComparedWith == used.ID && !c.CanBeHidden() && !p.isUnmounted(c):
		return Unverifiable, unmountAdvice
	case c.Reachable, p.isUnmounted(c):
		return AwaitsVerification, "the active copy on " + used.Place + " has not been verified without it yet"
	case !c.On.Available():
		return Unverifiable, unmountAdvice
	default:
		return Unverifiable, "no running worker has its disk, so the active copy cannot be verified without it; " +
			bringBackAdvice
	}
}

// isUsedCopyAtHand reports whether the used copy is complete, and a running worker has found it in a scan.
func (p *Plan) isUsedCopyAtHand() bool {
	if p.Used == nil || !p.Complete {
		return false
	}
	return p.Used.Reachable && p.Used.On.Listed
}

// mayBeSameFiles reports whether the used copy may lead to files of another copy.
func mayBeSameFiles(c, used *Copy) bool {
	sameOrigin := c.Origin != 0 && c.Origin == used.Origin
	oneDiskAtTwoPlaces := c.Disk == used.Disk && c.Place != used.Place
	return sameOrigin || oneDiskAtTwoPlaces || used.borrowsFrom(c.On)
}

// borrowsFrom reports whether some files of a copy are mounted from another disk.
func (c *Copy) borrowsFrom(disk *farm.Disk) bool {
	return slices.Contains(c.Borrowed, disk.Status.FileSystem)
}

// CanBeHidden reports whether a running worker may rename the files of a copy.
func (c *Copy) CanBeHidden() bool { return c.Reachable && !c.On.Status.ReadOnly }

// isUnmounted reports whether a copy is out of reach without being hidden. That also holds for a dead disk that its
// worker has given up.
func (p *Plan) isUnmounted(c *Copy) bool {
	wasGivenUp := c.On.WorkerRuns && !p.farm.isServed(c.On)
	return c.On.Name != "" && (!c.On.Mounted || !c.On.Available() && wasGivenUp)
}

// doubtAboutUnmounted returns why no verification could show that an unmounted copy is spare; empty if one can.
func (p *Plan) doubtAboutUnmounted() string {
	if len(p.Used.Borrowed) == 0 {
		return ""
	}
	return "the active copy has files on a mount or an overlay, which may still lead to this disk; " +
		`move its identity to one disk with "smeshery identity move IDENTITY PLACE"`
}

// Hides reports whether the verification without p.Verifying has a PostHide, which reads the files of that copy.
func (p *Plan) Hides() bool { return !p.isUnmounted(p.Verifying) }

// OnlyCompares reports whether that PostHide cannot rename the files. A read-only copy is compared while it can be
// read, and becomes spare in a second verification, when it is unmounted.
func (p *Plan) OnlyCompares() bool { return p.Hides() && !p.Verifying.CanBeHidden() }

// NeedsProof reports whether the verification without p.Verifying rests on a proof. Checksums are enough only if one
// worker has both copies, because that worker could destroy the labels anyway.
func (p *Plan) NeedsProof() bool {
	isOnOtherWorker := p.Verifying.On.Place.Worker != p.Home.Place.Worker
	return !p.Hides() || isOnOtherWorker && !p.OnlyCompares()
}

// chooseVerification lets an open verification continue, or else begins one if a copy needs it.
func (p *Plan) chooseVerification() {
	if p.Observed.Verification.Unused != 0 {
		p.continueVerification(&p.Observed.Verification)
		return
	}
	mayBegin := func(c *Copy) bool {
		hasJustFailed := c.ObstacleAt != nil && p.farm.Now.Sub(*c.ObstacleAt) < failureBackoff
		wouldHideNearProof := !p.isUnmounted(c) && p.isNearProof()
		return p.needsVerification(c) && !hasJustFailed && !wouldHideNearProof
	}
	p.Verifying = p.best(mayBegin, prefer(func(c *Copy) bool { return c.Deletable > 0 }))
}

// needsVerification reports whether a copy is to be deleted or removed, and only a verification is missing for that. A
// deletion always has a verification of its own, however recent the last one is.
func (p *Plan) needsVerification(c *Copy) bool {
	if !c.IsRedundant() || c.Bytes == 0 || !p.Used.isVerified() || p.Used.Due {
		return false
	}
	if len(c.Suspects) > 0 { // the checksums would differ again
		return false
	}
	if !p.isDependable(p.Used) {
		return false
	}
	isToBeDeleted := c.Deletable >= c.Bytes && c.CanBeHidden()
	awaitsComparison := c.Reachable && c.ComparedWith != p.Used.ID
	canBeVerified := c.CanBeHidden() || awaitsComparison || p.isUnmounted(c) && p.doubtAboutUnmounted() == ""
	isToBeRemoved := c.On.Draining && c.SpareFor != p.Used.ID && canBeVerified
	return isToBeDeleted || isToBeRemoved
}

// isNearProof reports whether the identity has to prove now, or soon.
func (p *Plan) isNearProof() bool {
	next := p.Observed.NextProof
	if next == nil {
		return p.Observed.ProofOpen
	}
	// A round that has ended long ago belongs to an identity that has stopped.
	margin := p.farm.Epoch / marginsPerEpoch
	return p.Observed.ProofOpen || next.Sub(p.farm.Now).Abs() < margin
}

func (p *Plan) continueVerification(open *farm.Verification) {
	unused := p.best(func(c *Copy) bool { return c.ID == open.Unused })
	used := p.best(func(c *Copy) bool { return c.ID == open.Used })
	usedHasLostFiles := used == nil || used.Reachable && !used.Complete
	proofNeedsFiles := p.Observed.ProofOpen || !open.HasHidden && p.isNearProof()
	switch {
	case open.HasHidden && usedHasLostFiles:
		p.VerificationFailure = "the active copy lost files while this one was hidden, so they are the same files"
	case open.Failure != "":
		p.VerificationFailure = "the active copy could not be verified without it: " + open.Failure
	case open.TaskEnded, unused == nil, used != p.Used, !p.needsVerification(unused):
	case open.Hides == p.isUnmounted(unused), open.Hides && proofNeedsFiles:
	default:
		p.Verifying = unused
	}
}
