package monitor

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

// assumedCores is what a storage worker uses of a server with 32 cores.
const assumedCores = 24

// hardware describes the disks of one dry run for package forecast, and notes what it had to assume.
type hardware struct {
	view     *FarmView
	machines map[string]*forecast.Machine
	devices  map[selector]*forecast.Device
	// assumptions continue the words "That assumes".
	assumptions []string
}

func (v *FarmView) newHardware() *hardware {
	return &hardware{
		view: v, machines: make(map[string]*forecast.Machine), devices: make(map[selector]*forecast.Device),
	}
}

func (h *hardware) assume(text string) {
	if !slices.Contains(h.assumptions, text) {
		h.assumptions = append(h.assumptions, text)
	}
}

// device returns the physical device of a disk. A disk without data has no measured speed, so it gets assumedRate.
func (h *hardware) device(disk *farm.Disk, assumedRate float64, assumption string) *forecast.Device {
	key := selector{worker: disk.Place.Worker, device: cmp.Or(disk.Status.Device, disk.Name)}
	if known := h.devices[key]; known != nil {
		return known
	}
	device := &forecast.Device{Machine: h.machine(disk.Place.Worker), Rate: assumedRate}
	h.devices[key] = device
	measured := h.view.disks[disk.Name]
	if measured == nil || measured.BytesPerSecond == 0 {
		h.assume(assumption)
		return device
	}
	device.Rate = measured.BytesPerSecond
	if measured.Cores > 0 && measured.HashesPerSecond > 0 {
		cpu := &device.Machine.CPU
		cpu.Cores = int(measured.Cores)
		cpu.HashRate = measured.HashesPerSecond
		cpu.RemoteHashRate = measured.RemoteHashesPerSecond
	}
	return device
}

// deviceWithData is device for a disk that is read.
func (h *hardware) deviceWithData(disk *farm.Disk) *forecast.Device {
	speed := humanize.SI(forecast.AssumedReadRate, "B/s")
	return h.device(disk, forecast.AssumedReadRate, speed+" for disks that were not measured")
}

func (h *hardware) machine(worker string) *forecast.Machine {
	if known := h.machines[worker]; known != nil {
		return known
	}
	machine := &forecast.Machine{
		CPU:  forecast.CPU{Cores: assumedCores, HashRate: forecast.AssumedHashRate, ScanRate: forecast.AssumedScanRate},
		Link: forecast.AssumedLinkRate,
	}
	for i := range h.view.rows.workers {
		if report := &h.view.rows.workers[i]; report.Place == worker && report.LinkRate > 0 {
			machine.Link = float64(report.LinkRate)
		}
	}
	h.machines[worker] = machine
	return machine
}

// describe returns the sentences for the time of some work.
func (h *hardware) describe(work string, took time.Duration) string {
	text := work + " takes about " + outlook.Duration(took) + ", plus the pauses for proofs."
	if took < time.Minute { // the delays between the steps are longer than the work
		text = work + " takes about a minute."
	}
	if len(h.assumptions) > 0 {
		text += " That assumes " + strings.Join(h.assumptions, ", and ") + "."
	}
	return text
}
