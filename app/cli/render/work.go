package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/post"
)

// Tasks writes a row for each PoST task.
func Tasks(t *terminal.Table, all []*pb.Task) {
	fmt.Fprintln(t)
	list := t.List("task", "identity", "state", "progress", "ends", wide("deadline"), wide("late"), wide("error"))
	for _, task := range all {
		state := task.State
		if task.WaitsFor != "" {
			state += " for " + task.WaitsFor
		}
		cell := state
		if t.IsFitted() {
			cell = task.State
		}
		list.Row(task.Kind, cmp.Or(task.IdentityName, ShortID(task.Identity)), cell, Percent(task.Progress),
			Time(cmp.Or(task.Ended, task.Progress.GetEta())), Time(task.Deadline), task.Late, task.Error)
		if task.WaitsFor != "" {
			list.Remark(state)
		}
		if task.Late {
			list.Remark("late: its deadline is " + Time(task.Deadline))
		}
		list.Remark(task.Error)
	}
}

// Work writes the workers, and then their tasks.
func Work(t *terminal.Table, r *pb.Work) {
	fmt.Fprintf(t, "%d running, %d waiting, %d will be late\n\n", r.Running, r.Waiting, r.Late)
	list := t.List(wide("process"), "worker", "devices", "tasks", "lost since")
	for _, k := range r.Workers {
		list.Row(k.Name, workerName(k.Place), strings.Join(k.Devices, ", "), k.Running, Time(k.UnavailableSince))
	}
	Tasks(t, slices.Concat(r.Queue, r.Ended))
}

// Disks writes a row for each disk.
func Disks(t *terminal.Table, r *pb.Work) {
	list := t.List("disk", wide("device"), "size", wide("free now"), "free", "identities", wide("data"), "state",
		wide("drive"))
	for _, d := range r.Disks {
		state := diskState(d)
		cell := state
		if t.IsFitted() {
			cell = briefDiskState(d)
		}
		list.Row(d.Place, d.Device, humanize.IBytes(d.Size), humanize.IBytes(d.Free), humanize.IBytes(d.FreeForData),
			d.Identities, humanize.IBytes(d.Bytes), cell, d.DrivesText())
		if cell != state {
			list.Remark(state)
		}
	}
	fmt.Fprintf(t, "%s wait to be initialized\n", humanize.IBytes(r.LabelsToInitialize*post.LabelSize))
}

// briefDiskState returns one word. Whether a disk can be removed is only in its whole state.
func briefDiskState(d *pb.Disk) string {
	switch {
	case d.Error != "":
		return "unavailable"
	case d.ReadOnly:
		return "read-only"
	default:
		return "available"
	}
}

func diskState(d *pb.Disk) string {
	state := briefDiskState(d)
	if d.Warning != "" {
		state += "; " + d.Warning
	}
	state = cmp.Or(d.Error, state)
	if d.UnusedBytes > 0 {
		state += fmt.Sprintf(`; %s not in use, see "smeshery disk copies"`, humanize.IBytes(d.UnusedBytes))
	}
	if d.Filling != nil {
		state += "; filling: " + Percent(d.Filling) + endText(d.Filling)
	}
	if d.Drain != nil {
		state = drainText(d) + "; " + state
	}
	return state
}

func drainText(d *pb.Disk) string {
	p := d.Drain
	if d.DrainObstacle != "" {
		return fmt.Sprintf("draining: %s, do not remove it: %s", Percent(p), d.DrainObstacle)
	}
	if p.Done == p.Total {
		return d.DrainedText()
	}
	if onlyVerifies := p.Total-p.Done == uint64(d.DrainVerifying); onlyVerifies {
		return fmt.Sprintf("draining: %s, the node verifies %d new copies", Percent(p), d.DrainVerifying)
	}
	return fmt.Sprintf("draining: %s, %s left", Percent(p), humanize.IBytes(p.Total-p.Done)) + endText(p)
}

func endText(p *pb.Progress) string {
	if p.Eta == nil {
		return ""
	}
	return ", until " + Time(p.Eta)
}

// StorageWorkers writes a row for each machine with disks.
func StorageWorkers(t *terminal.Table, r *pb.ListWorkersResponse) {
	list := t.List("worker", "state", "disks", "identities", "data", "free", wide("reboot"))
	for _, worker := range r.Workers {
		state := "not running"
		if worker.Running {
			state = "running"
		}
		list.Row(workerName(worker.Name), state, worker.Disks, worker.Identities,
			humanize.IBytes(worker.Bytes), humanize.IBytes(worker.FreeForData), rebootText(worker))
		list.Remark(rebootText(worker))
	}
}

// Copies writes a row for each directory of PoST data that is unused or damaged.
func Copies(t *terminal.Table, r *pb.Work) {
	list := t.List("disk", "identity", "state", "labels", wide("verified"), wide("directory"), wide("note"))
	for _, c := range r.Copies {
		list.Row(c.Place, cmp.Or(c.IdentityName, ShortID(c.Identity)), c.State, humanize.IBytes(c.Bytes),
			Time(c.Verified), c.Directory, c.Note)
		list.Remark(c.Directory)
		list.Remark(c.Note)
	}
	fmt.Fprintf(t, "directories that are not in use, or damaged: %d of %d\n", len(r.Copies), r.TotalCopies)
}

// Forecast writes a row for each cycle gap of each disk, and then what to do about disks that are too slow.
func Forecast(t *terminal.Table, r *pb.Work) {
	list := t.List("disk", "speed", wide("measured"), "schedule", "proofs", wide("nonces"), wide("last proof"),
		"gap closes", "margin")
	var notes []string
	for _, d := range r.Disks {
		switch {
		case d.Error != "":
			notes = append(notes, fmt.Sprintf("%s is not available: %s", d.Place, d.Error))
		case d.BytesPerSecond == 0 && d.Identities > 0:
			notes = append(notes, d.Place+" is not measured yet. That needs complete PoST data on it.")
		}
		for _, g := range d.Gaps {
			list.Row(d.Place, humanize.Bytes(uint64(d.BytesPerSecond))+"/s", Time(d.Measured), g.Schedule,
				g.Proofs, g.Nonces, Time(g.Expected), Time(g.Gap.GetCloses()),
				outlook.Duration(g.Margin.AsDuration()))
			if g.Advice != "" {
				notes = append(notes, fmt.Sprintf("%s is too slow for %s. %s", d.Place, g.Schedule, g.Advice))
			}
		}
	}
	for i, note := range notes {
		if i == 0 {
			fmt.Fprintln(t)
		}
		terminal.Row(t, note)
	}
}

func showProofs(t *terminal.Table, all []*pb.Proof) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(t)
	list := t.List("proof ended", "disk", "read", wide("passes"), wide("nonces"), "k2pow", "reading", wide("version"))
	for _, p := range all {
		list.Row(Time(p.Ended), p.Disk, humanize.IBytes(p.Bytes), p.Passes, p.Nonces,
			p.K2Pow.AsDuration().Round(time.Millisecond), p.Reading.AsDuration().Round(time.Millisecond), p.Version)
	}
}
