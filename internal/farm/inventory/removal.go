package inventory

import (
	"cmp"
	"fmt"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
)

// need returns why a copy must not be deleted; empty if that loses no label.
func (p *Plan) need(c *Copy) string {
	switch used := p.Used; {
	case c.Invalid:
		return "it is not known which labels it has"
	case c == used:
		return "it is the best copy of its labels"
	case p.Work.Target.Covers(c.Location):
		return "the node works on it"
	case c.Bytes == 0:
		return ""
	case used == nil || !p.Complete || !used.Reachable || !used.On.Listed:
		return "no complete copy is available"
	case c.Commitment != used.Commitment:
		return "it has another commitment than the copy in use"
	case c.Extent > p.farm.bytes(used.Units):
		return fmt.Sprintf(`it has labels beyond the %d units of the copy in use; let the identity grow, `+
			`or delete them with "smeshery post reset"`, used.Units)
	case c.Origin != 0 && c.Origin == used.Origin, c.Disk == used.Disk && c.Place != used.Place:
		return "it may be the same files as the copy in use on " + used.Place
	case used.On.Draining:
		return "the copy in use is on a drained disk"
	case used.Verified == nil || used.Due:
		return "the copy in use on " + used.Place + " is not verified yet"
	}
	return ""
}

// Removal is whether a drained disk can be removed.
type Removal struct {
	// Left are the bytes that only this disk has, as far as is verified. It can be removed only if that is 0.
	Left uint64
	// Obstacle describes what the drain does not move by itself; empty if there is nothing.
	Obstacle string
}

// Removal returns that of one of the farm's disks. plans must have all identities with data on it.
func (f *Farm) Removal(d *read.Disk, plans []*Plan) (r Removal) {
	for _, p := range plans {
		left := uint64(0)
		moves := p.Home != nil && p.Home.Draining && (p.ByCopying || p.Work.Kind != 0)
		if p.Home == d && p.Used == nil && (moves || p.unknown) {
			left = max(1, f.bytes(p.Units))
		}
		for _, c := range p.Copies {
			if c.On != d || c.NeededBecause == "" {
				continue
			}
			left += max(1, c.Bytes)
			if !moves && c == p.Used {
				r.Obstacle = fmt.Sprintf("%s is the only good copy of its identity: %s", c.Dir, p.Change)
			} else if !moves {
				r.Obstacle = cmp.Or(r.Obstacle, fmt.Sprintf("%s is still needed: %s", c.Dir, c.NeededBecause))
			}
		}
		if p.Home == d && left > 0 {
			left -= min(left-1, p.OpenInit().Done*post.LabelSize)
		}
		r.Left += left
	}
	if r.Left == 0 && (!d.Listed || d.Status.Warning != "" || d.Available() && !f.reachable(d)) {
		return Removal{Left: 1, Obstacle: "the known data has moved, but the disk cannot be searched for more"}
	}
	if key := d.Status.KeyFile; key != "" && d.Available() {
		r.Left = max(r.Left, 1)
		r.Obstacle = cmp.Or(r.Obstacle, key+" may be a private key, which is not copied; back it up, "+
			"and move it off the disk once no node uses it there")
	}
	return r
}
