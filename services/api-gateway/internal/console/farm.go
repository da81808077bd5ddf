package console

import (
	"cmp"
	"context"
	"maps"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

type farmView struct {
	farmFilter
	// Rows are the machines that match, the worst first.
	Rows []machineRow
	// The other fields describe the whole farm, whatever the filter is.
	Legend                  []healthCount
	Machines, Disks, Copies int
	Space                   monitor.Space
	Layout                  string
}

type healthCount struct {
	Health health
	Disks  int
}

func farm(_ context.Context, r *request) (any, error) {
	view := newFarmView(r.snapshot.Machines(), r.snapshot.HearsWorkers(), farmFilter{r.text("q"), r.text("state")})
	view.Space = r.snapshot.Space()
	return view, nil
}

func newFarmView(machines []*monitor.Machine, isCurrent bool, filter farmFilter) farmView {
	view := farmView{farmFilter: filter, Machines: len(machines), Layout: layoutOf(machines)}
	disksWith := make(map[health]int)
	for _, machine := range machines {
		row := newMachineRow(machine, isCurrent)
		for _, cell := range row.Cells {
			disksWith[cell.Health]++
			view.Disks++
			view.Copies += len(cell.Copies)
		}
		if filter.apply(&row) {
			view.Rows = append(view.Rows, row)
		}
	}
	slices.SortStableFunc(view.Rows, func(a, b machineRow) int { return cmp.Compare(urgency(b), urgency(a)) })
	for _, state := range slices.SortedFunc(maps.Keys(disksWith), compareHealth) {
		view.Legend = append(view.Legend, healthCount{state, disksWith[state]})
	}
	return view
}

// urgency is the same for all machines that need no attention, so that they keep their places while their work changes.
// Among those, the machines without disks come last.
func urgency(row machineRow) int {
	if row.IsLockedOut && row.Storage.GetIdentities() == 0 {
		return -1
	}
	if worseThanBusy := compareHealth(draining, row.Health); worseThanBusy > 0 {
		return worseThanBusy
	}
	if len(row.Disks) == 0 {
		return -1
	}
	return 0
}

// layoutOf returns the class that fits the most of a farm on a screen.
func layoutOf(machines []*monitor.Machine) string {
	const wideCellsInRow, cellsInHalfRow, rowsOnScreen = 12, 8, 12
	mostDisks := 0
	for _, machine := range machines {
		mostDisks = max(mostDisks, len(machine.Disks))
	}
	switch {
	case mostDisks > wideCellsInRow:
		return "dense"
	case mostDisks <= cellsInHalfRow && len(machines) > rowsOnScreen:
		return "dense halves"
	default:
		return ""
	}
}

func machinePage(_ context.Context, r *request) (any, error) {
	machine := machineNamed(r.snapshot, r.text("name"))
	if machine == nil {
		return nil, notFound("Unknown machine %.100q.", r.text("name"))
	}
	return newMachineRow(machine, r.snapshot.HearsWorkers()), nil
}

// machineNamed returns nil for an unknown name.
func machineNamed(now *monitor.Snapshot, name string) *monitor.Machine {
	for _, machine := range now.Machines() {
		if machine.Name == name {
			return machine
		}
	}
	return nil
}

// machineWith returns the machine that has a disk at a place; nil if there is none.
func machineWith(now *monitor.Snapshot, place string) *monitor.Machine {
	for _, machine := range now.Machines() {
		if slices.ContainsFunc(machine.Disks, func(disk *monitor.Disk) bool { return disk.Place == place }) {
			return machine
		}
	}
	return nil
}

// diskView is the page of a disk, with the beginning of each of its lists.
type diskView struct {
	diskCell
	Machine machineRow
	// Others are the disks that have had the same place.
	Others         []diskCell
	FirstResidents []*pb.Identity
	FirstTasks     []*pb.Task
	FirstCopies    []*pb.Copy
}

// Target returns the name of the disk for forms. The Place of one of the node's own disks has no machine, and would
// match the disks of that name on all machines.
func (v diskView) Target() string {
	if v.StorageWorker == "" {
		return v.Machine.Name + ":" + v.Place
	}
	return v.Place
}

// IsLost reports whether identities miss the disk, although its worker runs.
func (v diskView) IsLost() bool {
	return v.Health == notAvailable && v.Machine.State == pb.WorkerDegraded && v.Drain == nil
}

// diskListRows is enough for a disk of 20 TB with identities of 1 TiB.
const diskListRows = 20

func diskPage(_ context.Context, r *request) (any, error) {
	place := r.text("place")
	machine := machineWith(r.snapshot, place)
	if machine == nil {
		return nil, notFound("Unknown disk %.100q.", place)
	}
	row := newMachineRow(machine, r.snapshot.HearsWorkers())
	cell := row.Cells[slices.IndexFunc(row.Cells, func(cell diskCell) bool { return cell.Place == place })]
	view := diskView{
		diskCell: cell, Machine: row,
		FirstResidents: monitor.Window(troubledFirst(cell.Residents), 0, diskListRows),
		FirstTasks:     monitor.Window(cell.Tasks, 0, diskListRows),
		FirstCopies:    monitor.Window(cell.Copies, 0, diskListRows),
	}
	for _, other := range row.Cells {
		if other.Name == cell.Name && other.Place != place {
			view.Others = append(view.Others, other)
		}
	}
	return view, nil
}

func troubledFirst(identities []*pb.Identity) []*pb.Identity {
	var troubled, others []*pb.Identity
	for _, identity := range identities {
		if identity.Note == "" {
			others = append(others, identity)
		} else {
			troubled = append(troubled, identity)
		}
	}
	return append(troubled, others...)
}

func copies(_ context.Context, r *request) (any, error) {
	page := r.snapshot.Work(r.offset())
	hasMore := r.offset()+monitor.PageSize < page.TotalCopies
	return workView{pagerOf(r.offset(), monitor.PageSize, hasMore), page}, nil
}
