package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/post"
)

// Tasks writes a row for each PoST task.
func Tasks(w io.Writer, all []*pb.Task) {
	fmt.Fprintln(w)
	terminal.Row(w, "task", "identity", "state", "progress", "ends", "deadline", "late", "error")
	for _, t := range all {
		terminal.Row(w, t.Kind, t.IdentityName, strings.TrimSuffix(t.State+" for "+t.WaitsFor, " for "),
			Percent(t.Progress),
			Time(cmp.Or(t.Ended, t.Progress.GetEta())), Time(t.Deadline), t.Late, t.Error)
	}
}

// Work writes the workers, and then their tasks.
func Work(w io.Writer, r *pb.Work) {
	fmt.Fprintf(w, "%d running, %d waiting, %d will be late\n\n", r.Running, r.Waiting, r.Late)
	terminal.Row(w, "worker", "place", "devices", "tasks", "lost since")
	for _, k := range r.Workers {
		terminal.Row(w, k.Name, k.Place, strings.Join(k.Devices, ", "), k.Running, Time(k.UnavailableSince))
	}
	Tasks(w, slices.Concat(r.Queue, r.Ended))
}

// Disks writes a row for each disk.
func Disks(w io.Writer, r *pb.Work) {
	terminal.Row(w, "disk", "device", "size", "free", "room", "identities", "data", "state", "drive")
	for _, d := range r.Disks {
		state := "available"
		if d.ReadOnly {
			state = "read-only"
		}
		if d.Warning != "" {
			state += "; " + d.Warning
		}
		state = cmp.Or(d.Error, state)
		if d.UnusedBytes > 0 {
			state += fmt.Sprintf(`; %s not in use, see "node data"`, humanize.IBytes(d.UnusedBytes))
		}
		if d.Filling != nil {
			state += "; filling: " + Percent(d.Filling) + endText(d.Filling)
		}
		if d.Drain != nil {
			state = drainText(d) + "; " + state
		}
		terminal.Row(w, d.Place, d.Device, humanize.IBytes(d.Size), humanize.IBytes(d.Free), humanize.IBytes(d.Room),
			d.Identities, humanize.IBytes(d.Bytes), state, d.DrivesText())
	}
	fmt.Fprintf(w, "%s wait to be initialized\n", humanize.IBytes(r.LabelsToInitialize*post.LabelSize))
}

func drainText(d *pb.Disk) string {
	p := d.Drain
	if d.DrainObstacle != "" {
		return fmt.Sprintf("draining: %s, do not remove it: %s", Percent(p), d.DrainObstacle)
	}
	if p.Done == p.Total {
		return "drained: it can be removed"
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
func StorageWorkers(w io.Writer, r *pb.ListWorkersResponse) {
	terminal.Row(w, "worker", "state", "disks", "identities", "data", "room", "joined")
	for _, worker := range r.Workers {
		state := "not running"
		switch {
		case worker.Running:
			state = "running"
		case worker.Joined == nil && worker.InvitedUntil != nil:
			state = "invited until " + Time(worker.InvitedUntil)
		}
		terminal.Row(w, cmp.Or(worker.Name, "(this node)"), state, worker.Disks, worker.Identities,
			humanize.IBytes(worker.Bytes), humanize.IBytes(worker.Room), Time(worker.Joined))
	}
}

// Copies writes a row for each directory of PoST data that is unused or damaged.
func Copies(w io.Writer, r *pb.Work) {
	terminal.Row(w, "disk", "identity", "state", "labels", "verified", "directory", "note")
	for _, c := range r.Copies {
		terminal.Row(w, c.Place, cmp.Or(c.IdentityName, fmt.Sprintf("%.10s", c.Identity)), c.State,
			humanize.IBytes(c.Bytes), Time(c.Verified), c.Directory, c.Note)
	}
	fmt.Fprintf(w, "directories that are not in use, or damaged: %d of %d\n", len(r.Copies), r.TotalCopies)
}

// Forecast writes a row for each cycle gap of each disk, and then what to do about disks that are too slow.
func Forecast(w io.Writer, r *pb.Work) {
	terminal.Row(w, "disk", "speed", "measured", "schedule", "proofs", "nonces", "last proof", "gap closes", "margin")
	var notes []string
	for _, d := range r.Disks {
		switch {
		case d.Error != "":
			notes = append(notes, fmt.Sprintf("%s is not available: %s", d.Place, d.Error))
		case d.BytesPerSecond == 0 && d.Identities > 0:
			notes = append(notes, d.Place+" is not measured yet. That needs complete PoST data on it.")
		}
		for _, g := range d.Gaps {
			terminal.Row(w, d.Place, humanize.Bytes(uint64(d.BytesPerSecond))+"/s", Time(d.Measured), g.Schedule,
				g.Proofs, g.Nonces, Time(g.Expected), Time(g.Gap.GetCloses()),
				outlook.Duration(g.Margin.AsDuration()))
			if g.Advice != "" {
				notes = append(notes, fmt.Sprintf("%s is too slow for %s. %s", d.Place, g.Schedule, g.Advice))
			}
		}
	}
	for i, note := range notes {
		if i == 0 {
			fmt.Fprintln(w)
		}
		terminal.Row(w, note)
	}
}

func showProofs(w io.Writer, all []*pb.Proof) {
	for i, p := range all {
		if i == 0 {
			fmt.Fprintln(w)
			terminal.Row(w, "proof ended", "disk", "read", "passes", "nonces", "k2pow", "reading", "version")
		}
		terminal.Row(w, Time(p.Ended), p.Disk, humanize.IBytes(p.Bytes), p.Passes, p.Nonces,
			p.K2Pow.AsDuration(), p.Reading.AsDuration(), p.Version)
	}
}
