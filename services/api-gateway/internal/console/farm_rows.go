package console

import (
	"path"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// machineRow is a machine with a cell for each disk.
type machineRow struct {
	*monitor.Machine
	Title string
	Cells []diskCell
	// Health is the worst of its workers and its disks, and Affected is how many of its disks have that health.
	Health   health
	Affected int
	// IsLockedOut is set if the node accepts no worker of the machine.
	IsLockedOut bool
}

type diskCell struct {
	*monitor.Disk
	Label  string
	Health health
}

// newMachineRow shows everything as unknown unless the reports of the workers are current.
func newMachineRow(machine *monitor.Machine, isCurrent bool) machineRow {
	row := machineRow{Machine: machine, Title: machine.Name, Health: notKnown}
	if machine.Name == contract.SoleProcess {
		row.Title += " (this node)"
	}
	if isCurrent {
		row.Health = healthOfWorkers(machine)
	}
	for i, label := range labelsOf(machine.Disks) {
		cell := diskCell{Disk: machine.Disks[i], Label: label, Health: notKnown}
		if isCurrent {
			cell.Health = healthOfDisk(cell.Disk)
		}
		row.add(cell)
	}
	_, row.IsLockedOut = lockouts[machine.State]
	if row.IsLockedOut && machine.Storage.GetIdentities() == 0 { // nothing is broken
		row.Health = health{row.Health.Text, idle.Tone, idle.Sign}
	}
	return row
}

func (row *machineRow) add(cell diskCell) {
	row.Cells = append(row.Cells, cell)
	if compareHealth(cell.Health, row.Health) < 0 {
		row.Health = cell.Health
		row.Affected = 0
	}
	if cell.Health == row.Health {
		row.Affected++
	}
}

// maxLabel is how many characters fit into a cell.
const maxLabel = 6

// labelsOf returns for each disk of a machine the last part of its name that not all of them have. The disks
// /mnt/d1/post and /mnt/d2/post become d1 and d2.
func labelsOf(disks []*monitor.Disk) []string {
	parts := make([][]string, len(disks))
	uses := make(map[string]int)
	for i, disk := range disks {
		parts[i] = strings.Split(disk.Name, "/")
		for _, part := range parts[i] {
			uses[part]++
		}
	}
	labels := make([]string, len(disks))
	for i, disk := range disks {
		label := path.Base(disk.Name)
		own := slices.DeleteFunc(parts[i], func(part string) bool { return part == "" || uses[part] >= len(disks) })
		if len(own) > 0 {
			label = own[len(own)-1]
		}
		if letters := []rune(label); len(letters) > maxLabel { // numbers and serial numbers differ at their ends
			label = "…" + string(letters[len(letters)-maxLabel+2:])
		}
		labels[i] = label
	}
	return labels
}

// farmFilter selects disks and machines. An empty field matches all of them.
type farmFilter struct {
	// Query is a part of a name, of a model or of a serial number. State is the text of a health.
	Query, State string
}

func (f farmFilter) matches(state health, text string) bool {
	hasState := f.State == "" || f.State == state.Text
	return hasState && strings.Contains(strings.ToLower(text), strings.ToLower(f.Query))
}

// apply removes the cells that do not match, and reports whether the row is still shown.
func (f farmFilter) apply(row *machineRow) bool {
	row.Cells = slices.DeleteFunc(row.Cells, func(cell diskCell) bool {
		return !f.matches(cell.Health, row.Title+":"+cell.Name+" "+cell.DrivesText())
	})
	return len(row.Cells) > 0 || f.matches(row.Health, row.Title)
}
