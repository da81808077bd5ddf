package monitor

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// holder is an identity with its details.
type holder struct {
	*pb.Identity
	*activation.LocalDetails
}

// holders returns the identities that work, and have data on a disk.
func (v *Inventory) holders() map[wire.NodeID]holder {
	all := make(map[wire.NodeID]holder)
	for i := range v.facts.details {
		d := &v.facts.details[i]
		if at, ok := v.index[d.Node]; ok && v.disks[d.Disk] != nil {
			if s := &v.facts.steps[at]; !s.Step.Silent() && s.Step != noKey {
				all[d.Node] = holder{v.identities[at], d}
			}
		}
	}
	return all
}

// describeChanges adds the progress of drains, and what happens to data whose size or disk changes.
func (v *Inventory) describeChanges() {
	f, inits := v.facts, make(map[wire.NodeID]*activation.Task)
	for i := range f.tasks {
		if t := &f.tasks[i]; t.Kind == contract.PostInit && t.Ended == nil {
			inits[t.Node] = t
		}
	}
	left := make(map[string]uint64) // bytes by disk
	for id, h := range v.holders() {
		t := cmp.Or(inits[id], new(activation.Task))
		if v.disks[h.Disk].Drain == nil {
			h.Storage.Change = v.resizing(h, t)
			continue
		}
		size, moved := uint64(h.DataUnits)*f.unitBytes(), uint64(0)
		switch to := v.disks[t.MovingTo]; {
		case v.homeless[t.ID]:
			h.Storage.Change = "its disk is drained, and no other disk has room"
		case to == nil:
			h.Storage.Change = "its disk is drained; it waits for its turn to move"
		default:
			h.Storage.Change, moved = "moving to "+to.Place, t.Done*post.LabelSize
		}
		left[h.Disk] += max(1, size-min(size, moved)) // it needs the disk until the end
	}
	for name, d := range v.disks {
		if p := d.Drain; p != nil {
			p.Total = max(p.Total, left[name])
			p.Done = p.Total - left[name]
		}
	}
}

// resizing describes the change of an identity's size. t is its open initialization, or the zero task.
func (v *Inventory) resizing(h holder, t *activation.Task) string {
	switch has, to := h.DataUnits, cmp.Or(h.LocalDetails.Units, t.Units, h.DataUnits); {
	case to == has:
		return ""
	case to < has && !h.Shrink:
		return fmt.Sprintf("it has %d units, and is not shrunk to %d without a confirmation", has, to)
	case h.LastAtx == nil:
		return fmt.Sprintf("it gets %d units after its first ATX", to)
	case to < has:
		return fmt.Sprintf("shrinking from %d to %d units", has, to)
	case v.homeless[t.ID]:
		return fmt.Sprintf("its disk has no room to grow from %d to %d units", has, to)
	default:
		return fmt.Sprintf("growing from %d to %d units", has, to)
	}
}

// PlanUnits returns what another size does to each identity, or FailedPrecondition if one cannot get it.
func (v *Inventory) PlanUnits(identities []*activation.IdentityStep, units uint32) (out []*pb.SizeChange, _ error) {
	holders, disks, unit := v.holders(), slices.Clone(v.planned), v.facts.unitBytes()
	for _, s := range identities {
		h, placed := holders[s.Node]
		c := &pb.SizeChange{Identity: s.Name, To: units}
		switch {
		case s.Step.Silent(), s.Step == noKey:
			return nil, status.Errorf(codes.FailedPrecondition, "%s does not work on this node: %s", s.Name, s.Step)
		case s.Connected, s.Remote && !placed:
			return nil, status.Errorf(codes.FailedPrecondition, "a post-service has the data of %s", s.Name)
		case placed:
			c.From, c.Location = h.DataUnits, place(h.Storage.StorageWorker, h.Dir)
			c.AfterFirstAtx = h.LastAtx == nil && c.From != c.To
			if err := v.reserve(disks, h, units); err != nil {
				return nil, err
			}
		}
		c.Bytes = uint64(max(c.From, c.To)-min(c.From, c.To)) * unit
		out = append(out, c)
	}
	return out, nil
}

// reserve counts a new size on the identity's disk.
func (v *Inventory) reserve(disks []activation.Disk, h holder, units uint32) error {
	d, unit := &disks[slices.IndexFunc(disks, func(d activation.Disk) bool { return d.Name == h.Disk })],
		v.facts.unitBytes()
	more := uint64(units - min(units, max(h.DataUnits, h.Growing, h.LocalDetails.Units)))
	var why string
	switch {
	case units == h.DataUnits:
	case d.Draining:
		why = "is being drained; wait until the identity has moved"
	case d.Status.ReadOnly:
		why = "is read-only, or has the data of another user"
	case d.Room(unit)/unit < more:
		why = cmp.Or(v.disks[h.Disk].Error, fmt.Sprintf("has room for %d more units, not %d", d.Room(unit)/unit, more))
	}
	if d.Units += more; why != "" {
		return status.Errorf(codes.FailedPrecondition, "the disk %s of %s: %s", v.disks[h.Disk].Place, h.Name, why)
	}
	return nil
}

// FindDisk returns the disk that an operator names. A place may have two: one that is missing, and its replacement.
// With drained it prefers one that is, and otherwise the missing one.
func (v *Inventory) FindDisk(text string, drained bool) (found *activation.Disk, _ error) {
	for i := range v.facts.disks {
		d := &v.facts.disks[i]
		if d.Name == "" || !slices.Contains([]string{d.Place.String(), v.work.Disks[i].Place, d.Place.Disk}, text) {
			continue
		}
		if found != nil && found.Place != d.Place {
			return nil, status.Errorf(codes.InvalidArgument, "several disks have the name %.80q; use WORKER:DISK", text)
		}
		if found == nil || drained && d.Draining || !drained && !d.Mounted && (found.Mounted || found.Draining) {
			found = d
		}
	}
	if found == nil {
		return nil, status.Errorf(codes.NotFound, `disk %.80q is not known; see "smeshery node disks"`, text)
	}
	return found, nil
}

// PlanDrain returns what would happen to the identities of a disk. Their moves precede all waiting data.
func (v *Inventory) PlanDrain(name string) *pb.DrainDiskResponse {
	f, out := v.facts, new(pb.DrainDiskResponse)
	disks := f.usableDisks()
	from := &disks[slices.IndexFunc(disks, func(d activation.Disk) bool { return d.Name == name })]
	from.Draining = true
	holders := v.holders()
	for i := range f.steps {
		h, placed := holders[f.steps[i].Node]
		if !placed || h.Disk != name {
			continue
		}
		demand := activation.Demand{Units: h.DataUnits, Placement: h.Placement, Disk: name}
		to := demand.Target(disks, disks, f.unitBytes(), f.now)
		if to == nil {
			out.WithoutRoom++
			continue
		}
		if to.Units += uint64(h.DataUnits); from.CopiesTo(to, f.now) && h.DataComplete {
			out.Copied++
		} else {
			out.Initialized++
		}
	}
	return out
}
