package inventory

import (
	"cmp"
	"fmt"
	"math"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const remedy = `: mount or restore it, or run "smeshery identity initialize"`

// choose sets the copy that is used, and what follows from it.
func (p *Plan) choose() {
	at := p.Location
	if p.Home != nil {
		at.Place = p.Home.Place.String()
	}
	current := p.largest(func(c *Copy) bool { return at.Covers(c.Location) })
	if current != nil && current.Complete && current.Units < p.Units { // it was shrunk
		p.FullUnits = current.Units
	}
	p.Used = p.complete(current)
	if current == nil && p.Home.Available() && !p.Home.Listed && (p.Used == nil || p.farm.reachable(p.Home)) {
		p.Used = nil
		p.unknown = true
		return
	}
	if p.Used = cmp.Or(p.Used, p.partial(current)); p.Used != nil {
		p.use(p.Used)
	}
	o := &p.Observed.Options
	p.ConfirmationSpent = o.Shrink && (p.Used != current || p.Disk == "" || max(p.Units, p.Growing) <= o.Units)
	if p.Complete = p.Used != nil && p.Used.Complete && p.Home.Available(); p.Complete {
		p.Finished = true
		p.Reinitialize = false
	}
	if p.Used == nil && !p.Finished && !p.begun() && !p.OpenInit().Running { // any disk may be used
		p.Location = read.Location{}
		p.Home = nil
	}
	p.UnavailableReason = p.trouble()
}

func (p *Plan) begun() bool { return p.Commitment != wire.ATXID{} || p.OpenInit().Done > 0 }

// acceptable reports whether the identity can use labels with the commitment of a copy.
func (p *Plan) acceptable(c *Copy) bool {
	if h := p.Observed; h.Bound != (wire.ATXID{}) {
		return c.Commitment == h.Bound
	}
	return p.FullUnits == 0 || c.Commitment == p.Commitment
}

// eligible also allows unacceptable labels if there are no others, so that the identity reports them.
func (p *Plan) eligible(c, current *Copy) bool {
	return p.acceptable(c) || c == current || p.Commitment == wire.ATXID{}
}

// complete returns the best of the copies that can prove.
func (p *Plan) complete(current *Copy) *Copy {
	// More units than the identity is known to have count only after a trial.
	full := cmp.Or(p.FullUnits, p.Observed.ATXUnits, math.MaxUint32)
	best := p.best(func(c *Copy) bool { return c.Complete && c.On.Available() && p.eligible(c, current) },
		func(c *Copy) []int64 {
			verified := c.Verified != nil
			return []int64{
				flag(p.acceptable(c)), flag(c.Reachable), flag(!c.Reachable && c == current),
				flag(!c.Unprovable), int64(min(c.Units, full)), // wrong labels are skipped and repaired
				flag(c.sound()), -int64(len(c.Wrong)),
				flag(!c.On.Draining && (verified || c.Preferred || !c.sound())),
				flag(c.Preferred), flag(verified), flag(!verified && c == current),
			}
		})
	// A proof takes hours, so it is not interrupted for a copy that is merely as good.
	if best != nil && current != nil && p.Observed.Proving && current.On.Available() && current.sound() &&
		(current.Preferred || current.On.Draining && current.Verified != nil) && current.Units >= best.Units {
		return current
	}
	return best
}

// partial returns the copy with the most labels. That may be the present one on a missing disk, which is waited for.
func (p *Plan) partial(current *Copy) *Copy {
	return p.best(func(c *Copy) bool {
		alike := p.Commitment == wire.ATXID{} || c.Units == p.Units && c.Commitment == p.Commitment
		// Two workers that share a disk report the same files at different times.
		shared := c.Disk == p.Disk && c.On != p.Home && p.farm.reachable(p.Home) && p.OpenInit().Running
		target := p.Home != nil && p.Home.Draining && c.Disk != p.Disk
		useful := c.Reachable && !c.Invalid && c.Bytes > 0 && !c.On.Status.ReadOnly
		return c == current || alike && useful && !shared && !target &&
			(p.acceptable(c) || p.Disk == "") && (current != nil || p.Home == nil || p.Home.Listed)
	}, func(c *Copy) []int64 { return []int64{int64(p.Stored(c)), flag(c.Reachable), flag(c == current)} })
}

func (p *Plan) use(c *Copy) {
	p.Home = c.On
	p.Location = c.Location
	if !c.Invalid { // otherwise what it should have is retained
		p.Labels = c.Labels
	}
	t := p.OpenInit() // once it is taken, it has reserved the room
	if t.Units > p.Units && t.Target.Covers(c.Location) && (t.Running || t.Units == p.Observed.Growing) {
		p.Growing = max(p.Growing, t.Units)
	}
}

// trouble returns why data that was begun cannot be used; empty if it can, or is being initialized.
func (p *Plan) trouble() string {
	switch c := p.Used; {
	case p.Complete, p.Reinitialize, p.Disk == "", !p.Finished && (p.OpenInit().Running || !p.begun()):
		return ""
	case p.Home == nil || !p.Home.Mounted:
		return "its PoST data is on a disk that is not mounted where it was" + remedy
	case !p.Home.Available():
		return p.Home.Status.Error + remedy
	case c == nil:
		return fmt.Sprintf("its PoST data is missing on its disk (%s)%s", p.Home.Place, remedy)
	case c.Invalid, p.Finished:
		return c.Flaw + remedy
	}
	return ""
}
