package monitor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/wire"
)

// moveTargets chooses the disks in the dry run of some moves, as the queue would.
type moveTargets struct {
	rows     *farmRows
	farm     *inventory.Farm
	forecast *outlook.Placement
	// late has the places of the chosen disks with which proofs would be late.
	late []string
	// lastTargets has the disk that got the last move from each home.
	lastTargets map[*activation.Disk]*activation.Disk
}

func (v *FarmView) newMoveTargets(farm *inventory.Farm, plans []*inventory.Plan) *moveTargets {
	isMoving := make(map[wire.NodeID]bool)
	for _, plan := range plans {
		isMoving[plan.Observed.Node] = true
	}
	future := v.newFutureFarm(v.rows.network.Post.MinNumUnits)
	model := &outlook.Node{Network: v.rows.network, Schedules: v.rows.schedules}
	forecast := model.NewPlacement(func(worker string) (disks []outlook.Disk) {
		for i := range farm.Disks {
			disk := &farm.Disks[i]
			if disk.Worker != worker || !disk.Available() {
				continue
			}
			measured := v.rows.measured[disk.Name]
			identities := slices.Clone(future.identities[disk.Name])
			disks = append(disks, outlook.Disk{
				Name: disk.Name, Worker: worker, Device: disk.Status.Device,
				Costs: measured.Costs, Provers: measured.Provers,
				Identities: slices.DeleteFunc(identities, func(id outlook.Identity) bool { return isMoving[id.Node] }),
			})
		}
		return disks
	})
	return &moveTargets{
		rows: v.rows, farm: farm, forecast: forecast, lastTargets: make(map[*activation.Disk]*activation.Disk),
	}
}

// reserve returns the disk to which a plan moves its data, and counts the data there; nil if no disk has free space.
func (t *moveTargets) reserve(plan *inventory.Plan) *activation.Disk {
	schedule := t.rows.scheduled[plan.Observed.Node].Option
	additionTo := func(disk *activation.Disk) outlook.Addition {
		return outlook.Addition{Worker: disk.Worker, Disk: disk.Name, Units: plan.Units, Schedule: schedule}
	}
	demand := plan.Demand()
	demand.IsLateOn = func(disk *activation.Disk) bool { return t.forecast.IsLate(additionTo(disk)) }
	// Each home has one copy at a time, and the copies of other homes avoid its target meanwhile.
	if last := t.lastTargets[plan.Home]; last != nil {
		last.IsBeingWritten = false
	}
	target := plan.Destination()
	if target == nil {
		target = demand.Target(t.farm.Disks, t.farm.Disks, t.farm.Unit, t.farm.Now)
		if target == nil {
			return nil
		}
		activation.Reserve(t.farm.Disks, target, uint64(plan.Units))
	}
	if place := placeOf(target); demand.IsLateOn(target) && !slices.Contains(t.late, place) {
		t.late = append(t.late, place)
	}
	target.IsBeingWritten = true
	t.lastTargets[plan.Home] = target
	t.forecast.Add(additionTo(target))
	return target
}

// describeLateProofs warns of the disks at some places.
func describeLateProofs(places []string) string {
	const maxNamed = 3
	named := strings.Join(places[:min(len(places), maxNamed)], ", ")
	if len(places) > maxNamed {
		named += fmt.Sprintf(" and %d more", len(places)-maxNamed)
	}
	return "According to the forecast, proofs would be late with this data on " + named + ", so some identities may " +
		"earn only in every other epoch. To avoid that, choose another destination, or add disks or PoET schedules."
}

// systemDiskHint explains why data waits although a system disk has free space for it; empty if none has.
func systemDiskHint(units uint32, farm *inventory.Farm) string {
	isAllowed := activation.AllowedBy("", farm.Disks)
	for i := range farm.Disks {
		disk := &farm.Disks[i]
		if !isAllowed(disk) && disk.FreeForData(farm.Unit) >= uint64(units)*farm.Unit {
			return fmt.Sprintf(`; the system disk %s is used only if you specify it, as with "smeshery identity move"`,
				placeOf(disk))
		}
	}
	return ""
}
