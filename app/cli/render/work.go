package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/post"
)

// Tasks writes a row for each PoST task.
func Tasks(t *terminal.Table, all []*pb.Task) {
	fmt.Fprintln(t)
	list := t.List("task", "identity", "state", "progress", "ends", wide("deadline"), wide("late"), wide("error"),
		wide("disk"))
	for _, task := range all {
		state := task.State
		if task.WaitsFor != "" {
			state += " for " + task.WaitsFor
		}
		cell := state
		if t.IsFitted() {
			cell = task.State
		}
		list.Row(task.Title, cmp.Or(task.IdentityName, ShortID(task.Identity)), cell, Percent(task.Progress),
			Time(cmp.Or(task.Ended, task.Progress.GetEta())), Time(task.Deadline), task.Late, task.Error, task.Disk)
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
		list.Row(k.Name, workerName(k.Place), devicesText(k.Devices), k.Running, Time(k.UnavailableSince))
	}
	Tasks(t, slices.Concat(r.Queue, r.Ended))
	showPage(t, "open tasks", len(r.Queue), r.Running+r.Waiting)
}

// devicesText names each model once, because a GPU server has many equal cards.
func devicesText(devices []string) string {
	counts := make(map[string]int)
	for _, model := range devices {
		counts[model]++
	}
	models := slices.Sorted(maps.Keys(counts))
	for i, model := range models {
		if counts[model] > 1 {
			models[i] = fmt.Sprintf("%d x %s", counts[model], model)
		}
	}
	return strings.Join(models, ", ")
}

// Disks writes a row for each disk.
func Disks(t *terminal.Table, r *pb.Work) {
	list := t.List("disk", wide("device"), "size", wide("free now"), "free", "identities", wide("data"), "state",
		wide("drive"), wide("last read"))
	counts := make(map[string]int)
	for _, d := range r.Disks {
		cell := diskState(d)
		counts[cell]++
		notes := diskNotes(d)
		if !t.IsFitted() && notes != "" {
			cell += "; " + notes
		}
		list.Row(d.Place, d.Device, humanize.IBytes(d.Size), humanize.IBytes(d.Free), humanize.IBytes(d.FreeForData),
			d.Identities, humanize.IBytes(d.Bytes), cell, d.DrivesText(), Time(d.LastRead))
		list.Remark(notes)
	}
	showCounts(t, "disks", counts)
	fmt.Fprintf(t, "%s waiting to be initialized\n", humanize.IBytes(r.LabelsToInitialize*post.LabelSize))
}

// diskState returns one word. Whether a disk can be removed is only in its notes.
func diskState(d *pb.Disk) string {
	switch {
	case d.Error != "":
		return "unavailable"
	case d.ReadOnly:
		return "read-only"
	default:
		return "available"
	}
}

func diskNotes(d *pb.Disk) string {
	var notes []string
	if d.Drain != nil {
		notes = append(notes, drainText(d))
	}
	if fault := cmp.Or(d.Error, d.Warning); fault != "" {
		notes = append(notes, fault)
	}
	if d.Unusable > 0 && d.Error == "" {
		notes = append(notes, fmt.Sprintf(`identities with unusable data: %d, see "smeshery status"`, d.Unusable))
	}
	if isTooSlow(d) {
		notes = append(notes, `too slow for its proofs, see "smeshery disk forecast"`)
	}
	if d.UnusedBytes > 0 {
		notes = append(notes, humanize.IBytes(d.UnusedBytes)+` not in use, see "smeshery disk copies"`)
	}
	if d.Filling != nil {
		notes = append(notes, "filling: "+Percent(d.Filling)+endText(d.Filling))
	}
	return strings.Join(notes, "; ")
}

func isTooSlow(d *pb.Disk) bool {
	return d.Late > 0 || slices.ContainsFunc(d.Gaps, func(g *pb.GapForecast) bool { return g.Advice != "" })
}

// NeedsAttention reports whether a disk has a fault, is too slow, or is drained.
func NeedsAttention(d *pb.Disk) bool {
	hasFault := d.Error != "" || d.Warning != "" || d.ReadOnly || d.Unusable > 0
	return hasFault || isTooSlow(d) || d.Drain != nil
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
		return fmt.Sprintf("draining: %s, the node is verifying %s",
			Percent(p), english.Plural(int(d.DrainVerifying), "new copy", ""))
	}
	return fmt.Sprintf("draining: %s, %s left", Percent(p), humanize.IBytes(p.Total-p.Done)) + endText(p)
}

func endText(p *pb.Progress) string {
	if p.Eta == nil {
		return ""
	}
	return ", until " + Time(p.Eta)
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
	showPage(t, "unused or damaged directories", len(r.Copies), r.TotalCopies)
}

// Forecast writes a row for each cycle gap of each disk, and then what to do about disks that are too slow.
func Forecast(t *terminal.Table, r *pb.Work) {
	list := t.List("disk", "speed", wide("measured"), "schedule", "proofs", wide("nonces"), wide("last proof"),
		"gap closes", "margin", wide("yearly reads"))
	var notes, unmeasured, worn []string
	for _, d := range r.Disks {
		switch {
		case d.Error != "":
			notes = append(notes, fmt.Sprintf("%s is unavailable: %s", d.Place, d.Error))
		case d.BytesPerSecond == 0 && d.Identities > 0:
			unmeasured = append(unmeasured, d.Place)
		case d.BytesReadPerYear > forecast.RatedYearlyReads:
			worn = append(worn, d.Place)
		}
		for _, g := range d.Gaps {
			list.Row(d.Place, humanize.Bytes(uint64(d.BytesPerSecond))+"/s", Time(d.Measured), g.Schedule,
				g.Proofs, g.Nonces, Time(g.Expected), Time(g.Gap.GetCloses()),
				outlook.Duration(g.Margin.AsDuration()), outlook.Terabytes(d.BytesReadPerYear))
			if g.Advice != "" {
				notes = append(notes, fmt.Sprintf("%s is too slow for %s. %s", d.Place, g.Schedule, g.Advice))
			}
		}
	}
	if len(unmeasured) > 0 {
		notes = append(notes, "Not measured yet (requires complete PoST data): "+firstNames(unmeasured))
	}
	if len(worn) > 0 {
		notes = append(notes, fmt.Sprintf("These disks read more than %s a year, the rating of data center hard "+
			"disks: %s", outlook.Terabytes(forecast.RatedYearlyReads), firstNames(worn)))
	}
	if len(notes) > 0 {
		fmt.Fprintln(t)
	}
	for _, note := range notes {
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
