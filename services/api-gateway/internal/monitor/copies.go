package monitor

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// readCopies reads the disks, and the data that needs a decision or has no key.
func (f *facts) readCopies(ctx context.Context, q store.Querier) (err error) {
	unsettled, e1 := activation.Unsettled(ctx, q)
	keyless, e2 := activation.Keyless(ctx, q)
	if err := cmp.Or(e1, e2); err != nil {
		return err
	}
	f.datasets, e1 = activation.Datasets(ctx, q, append(unsettled, keyless...))
	f.disks, e2 = activation.Disks(ctx, q, nil)
	return cmp.Or(e1, e2)
}

func (f *facts) farm(disks []activation.Disk) *inventory.Farm {
	return &inventory.Farm{Disks: disks, Now: f.now, Unit: f.unitBytes()}
}

// describeCopies adds what activation decides for the same rows: the changes of data, the copies that are not in use,
// and the progress of drains.
func (v *Inventory) describeCopies() {
	f, farm := v.facts, v.facts.farm(v.facts.disks)
	plans := store.Column(f.datasets, farm.Decide)
	for _, p := range plans {
		if data := v.Identity(p.Observed.Node).GetStorage(); data != nil {
			data.Change = p.Change
			data.Unconfirmed = p.Unconfirmed
			if v.homeless[p.OpenInit().ID] {
				data.Change += "; no disk that it may use has the room"
			}
		}
		for _, c := range p.Copies {
			if state := v.stateOf(p, c); state != "" && c.Reachable {
				v.copies = append(v.copies, v.copy(p, c, state))
			}
			if d := v.disks[c.Disk]; d != nil && p.Used != nil && c.Complete && c.Units > p.Units && !c.On.Draining {
				d.needed = d.needed || c.On == d.row && p.Units < p.FullUnits
			}
		}
	}
	slices.SortStableFunc(v.copies, func(a, b *pb.Copy) int {
		return cmp.Or(trueFirst(!a.Spare, !b.Spare), cmp.Compare(a.Place, b.Place))
	})
	for i := range f.disks {
		if row, d := &f.disks[i], v.work.Disks[i]; row.Draining {
			r := farm.Removal(row, plans)
			total := max(row.DrainUnits*farm.Unit, r.Left)
			d.Drain = &pb.Progress{Done: total - r.Left, Total: total}
			d.DrainObstacle = r.Obstacle
		}
	}
}

// keyless is the state of a copy whose identity the node cannot sign for, and has not retired.
const keyless = "keyless"

// stateOf returns Copy.State; empty for one that is in use and sound.
func (v *Inventory) stateOf(p *inventory.Plan, c *inventory.Copy) string {
	switch h := p.Observed; {
	case c.Invalid, h.Bound != wire.ATXID{} && c.Commitment != h.Bound:
		return "invalid"
	case activation.Step(h.Signing.State()) == activation.StepRetired:
		return "retired"
	case len(v.facts.keys) > 0 && !v.facts.keys[h.Node]:
		return keyless
	case c.Failure != "", c == p.Used && p.UnavailableReason != "":
		return "damaged"
	case c == p.Used:
		return ""
	case !c.Complete:
		return "partial"
	}
	return "duplicate"
}

func (v *Inventory) copy(p *inventory.Plan, c *inventory.Copy, state string) *pb.Copy {
	out := &pb.Copy{
		Place: placeOf(c.On), Directory: c.Dir, State: state, Bytes: c.Bytes, Verified: stamp(c.Verified),
		Spare: c.NeededBecause == "", Note: "retain it: " + c.NeededBecause,
	}
	if id := p.Observed.Node; id != (wire.NodeID{}) {
		out.Identity, out.IdentityName = hex.EncodeToString(id[:]), v.Identity(id).GetName()
	}
	if out.Spare {
		out.Note = `its labels can be deleted with "smeshery post reset"` // that spares a key beside them
	}
	if flaw := cmp.Or(c.Flaw, c.Failure); flaw != "" {
		out.Note += "; " + strings.TrimPrefix(flaw, c.Dir+": ")
	}
	return out
}

// keylessData returns the directories of identities that have never worked on this node. For others, the missing key is
// the problem.
func (v *Inventory) keylessData() (dirs []string) {
	for _, c := range v.copies {
		if c.State == keyless && c.IdentityName == "" {
			dirs = append(dirs, c.Directory+" on "+c.Place)
		}
	}
	return dirs
}
