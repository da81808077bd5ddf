package outlook

import (
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Node has the settings from which the gaps follow.
type Node struct {
	Network   *network.Params
	Schedules schedule.Set
}

// Disk is a disk that can be read.
type Disk struct {
	// Name is for people. Worker identifies its storage worker, and Device its physical device there, if that is known.
	Name, Worker, Device string
	// Costs are its recent rehearsals and proofs, the newest first. Provers is empty, or has the identity of each.
	Costs      []contract.ProofCost
	Provers    []wire.NodeID
	Identities []Identity
}

// Identity is one that smeshes.
type Identity struct {
	Node  wire.NodeID
	Units uint32
	State schedule.State
	// Pending is the publish epoch for which it is registered and lacks the proof. Without one, Proved is the last
	// publish epoch for which it has the proof, if that is known.
	Pending, Proved wire.EpochID
	// Task is the number of its open proof in the queue, or 0. Read is the bytes that the current pass has read, and
	// Speed their rate if it is reading now.
	Task        int64
	Read, Speed float64
	// slowness is derived from the costs of its disk.
	slowness float64
}

// Device is the outlook of a physical device.
type Device struct {
	// Name is the name of its first disk.
	Name string
	// Rate is in bytes a second. It is only assumed unless measured is set.
	Rate     float64
	measured bool
	// CPU describes its storage worker; zero if it was not measured.
	CPU forecast.CPU
	// YearlyReads is the bytes that its proofs read in a year.
	YearlyReads float64
	// Gaps has the next one of each schedule in which it has proofs, the earliest first.
	Gaps []Gap
}

// Gap is the outlook of a device for a cycle gap.
type Gap struct {
	Schedule      string
	Opens, Closes time.Time
	// Proofs counts those that are not made yet, and Late those that are expected after Closes.
	Proofs, Late int
	Nonces       uint32
	// Expected is when the last proof is expected. Ends has that time for each Identity.Task.
	Expected time.Time
	Ends     map[int64]time.Time
	// Margin is the time that is left of the gap after a safe estimate for the proofs, the ATXs and the registrations.
	Margin time.Duration
	// Advice is set if Margin is negative.
	Advice Advice
}

// Forecast returns the device of each disk; nil for a disk whose speed is not known yet.
func (n *Node) Forecast(disks []Disk, now time.Time) []*Device {
	out := make([]*Device, len(disks))
	for _, s := range n.servers(disks) {
		s.now = now
		s.forecast()
		for _, d := range s.devices {
			for _, disk := range d.disks {
				if d.measured {
					out[disk] = &d.Device
				}
			}
		}
	}
	return out
}

// Pace has the fields of a forecast.Division for a device. It is zero if the device was not measured.
type Pace struct {
	// Rate allows for the time in which the disk waits for the cores.
	Rate   float64
	Nonces uint32
}

// Paces returns the pace of each disk's device. It uses only the units of identities, so a division does not change it.
// Where there are rehearsals it ignores proofs, because a move between schedules can cost an epoch. Disk.Slowness has
// the differences among the identities.
func (n *Node) Paces(disks []Disk) []Pace {
	out := make([]Pace, len(disks))
	for _, s := range n.servers(disks) {
		f := s.forecastAllAtOnce()
		for i, d := range s.devices {
			times := f.Disks[i]
			if !d.measured || times.Reading <= 0 {
				continue
			}
			// The disk reads only for a part of the expected time, and waits for the cores during the rest.
			effectiveRate := d.baselineRate * times.Reading.Seconds() / times.Expected.Seconds()
			for _, disk := range d.disks {
				out[disk] = Pace{Rate: effectiveRate, Nonces: f.Proof.Nonces}
			}
		}
	}
	return out
}

// forecastAllAtOnce returns the forecast if all identities proved in one gap, at the baseline rates of their devices.
func (s *server) forecastAllAtOnce() forecast.Forecast {
	load := forecast.Server{CPU: s.cpu}
	for _, d := range s.devices {
		disk := forecast.Disk{Rate: d.baselineRate}
		for _, id := range d.identities {
			disk.Units = append(disk.Units, id.Units)
		}
		load.Disks = append(load.Disks, disk)
	}
	return s.model.Forecast(load, s.chooseNonces(load, s.nonces))
}

// Division returns the input for the division of a device among the usable schedules, without its identities.
func (n *Node) Division(p Pace) forecast.Division {
	d := forecast.Division{Epoch: n.epoch(), Rate: p.Rate, Nonces: p.Nonces}
	for _, s := range n.Schedules.Usable() {
		d.Schedules = append(d.Schedules, timing(s))
	}
	return d
}

func timing(s schedule.Schedule) forecast.Schedule {
	return forecast.Schedule{Phase: s.PhaseShift, Gap: s.CycleGap}
}

func (n *Node) epoch() time.Duration {
	return n.Network.LayerDuration * time.Duration(n.Network.LayersPerEpoch)
}
