package forecast

import (
	"maps"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

// Further values for hardware that was not measured.
const (
	// AssumedLinkRate is 10 Gbit/s.
	AssumedLinkRate = 1.25e9
	// AssumedCoreLabels is the bytes of mainnet's labels that a core computes in a second.
	AssumedCoreLabels = 0.04e6
	// assumedSeek is the seconds in which a hard disk reaches a label nearby: half a rotation, and a short way.
	assumedSeek = 0.006
	// assumedFlashRead is the seconds in which an SSD reads one page.
	assumedFlashRead = 0.0001
)

const (
	// payloadShare is the part of a link that the headers of packets leave.
	payloadShare = 0.95
	// readBackShare is the part of a new copy that is read back at once.
	readBackShare = 1.0 / 16
	// copyStallsPerByte is the seconds in which a hard disk seeks and flushes for a byte that is copied to it: 12 ms
	// for each part that is read back, and 40 ms for each sync.
	copyStallsPerByte = 0.012/(64<<20) + 0.04/(256<<20)
	// fastestHardDisk tells the read rate of a disk that seeks from that of an SSD.
	fastestHardDisk = 400e6
	// maxSeeksPerSecond is the limit of a hard disk: each seek takes half a rotation, at up to 15,000 rpm.
	maxSeeksPerSecond = 500
)

// Machine is a storage worker.
type Machine struct {
	CPU CPU
	// Link is the speed of its network interface, in bytes a second.
	Link float64
}

// Device is a physical device. Work on the same device, or on the same machine, has the same pointer.
type Device struct {
	Machine *Machine
	// Rate is the bytes that it reads or writes in a second.
	Rate float64
}

// Move is the passes that the data of one identity needs, in their order (docs/design/storage.md).
type Move struct {
	From, To *Device
	Units    uint32
	// Copies writes the new copy, Proves makes a proof from it, and Compares reads both copies at the same time.
	Copies, Proves, Compares bool
}

// busyTimes has the seconds of work of each resource.
type busyTimes[T comparable] map[T]float64

func (b busyTimes[T]) longest() (seconds float64) {
	for _, busy := range b {
		seconds = max(seconds, busy)
	}
	return seconds
}

// MoveTime returns how long some moves take together, without the pauses for cycle gaps. limit is the most bytes that
// are copied from a device in a second; 0 is no limit.
//
// At best, the link carries some copies while others are verified. At worst, all devices keep in step, and the link is
// idle meanwhile. Simulated drains lie between the two, so the result is their mean.
func (m *Model) MoveTime(moves []Move, limit float64) time.Duration {
	verifying, lastComparison := m.verifyingSeconds(moves)
	devices := maps.Clone(verifying)
	for _, move := range moves {
		if move.Copies { // a copy occupies both devices at the pace of the slower one
			bytes := m.Bytes(move.Units)
			copying := secondsFor(bytes, min(move.From.Rate, move.To.Rate))
			copying += secondsFor(readBackShare*bytes, move.To.Rate)
			if move.To.Rate < fastestHardDisk {
				copying += copyStallsPerByte * bytes
			}
			devices[move.From] += copying
			devices[move.To] += copying
		}
	}
	transfer := m.transferSeconds(moves, limit)
	atBest := max(devices.longest(), transfer+m.lastProofSeconds(moves)+lastComparison)
	atWorst := max(atBest, transfer+verifying.longest())
	return duration((atBest + atWorst) / 2)
}

// verifyingSeconds returns the time of each device for proofs and comparisons, and the longest single comparison.
func (m *Model) verifyingSeconds(moves []Move) (devices busyTimes[*Device], longest float64) {
	devices = make(busyTimes[*Device])
	proofShare := m.Proof(AssumedNonces).Share
	for _, move := range moves {
		onSource := secondsFor(m.Bytes(move.Units), move.From.Rate)
		onTarget := secondsFor(m.Bytes(move.Units), move.To.Rate)
		if move.Proves {
			devices[move.To] += proofShare * onTarget
		}
		if move.Compares {
			devices[move.From] += onSource
			devices[move.To] += onTarget
			longest = max(longest, onSource, onTarget)
		}
	}
	return devices, longest
}

// transferSeconds returns the time in which the sources and the links deliver all copies.
func (m *Model) transferSeconds(moves []Move, limit float64) float64 {
	sources := make(busyTimes[*Device])
	sending := make(busyTimes[*Machine])
	receiving := make(busyTimes[*Machine])
	for _, move := range moves {
		if !move.Copies {
			continue
		}
		bytes := m.Bytes(move.Units)
		rate := min(move.From.Rate, move.To.Rate)
		if limit > 0 {
			rate = min(rate, limit)
		}
		sources[move.From] += secondsFor(bytes, rate)
		if from, to := move.From.Machine, move.To.Machine; from != to {
			sending[from] += secondsFor(bytes, payloadShare*from.Link)
			receiving[to] += secondsFor(bytes, payloadShare*to.Link)
		}
	}
	return max(sources.longest(), sending.longest(), receiving.longest())
}

// lastProofSeconds returns the time for one proof on each target, since the targets of a machine share its cores.
func (m *Model) lastProofSeconds(moves []Move) (seconds float64) {
	disks := make(map[*Machine][]Disk)
	counted := make(map[*Device]bool)
	for _, move := range moves {
		if to := move.To; move.Proves && !counted[to] {
			counted[to] = true
			disks[to.Machine] = append(disks[to.Machine], Disk{Rate: to.Rate, Units: []uint32{move.Units}})
		}
	}
	for machine, proving := range disks {
		seconds = max(seconds, m.Best(Server{CPU: machine.CPU, Disks: proving}).Expected.Seconds())
	}
	return seconds
}

// Check is the data of one identity, of which a share is computed again and compared.
type Check struct {
	On    *Device
	Units uint32
	// SampleRate is the labels that a small sample has checked on the device in a second; 0 is unknown.
	SampleRate float64
}

// CheckTime returns how long some checks take together. Each device has one check at a time, on one core.
func (m *Model) CheckTime(checks []Check, share float64) time.Duration {
	devices := make(busyTimes[*Device])
	cores := make(busyTimes[*Machine])
	for _, check := range checks {
		bytes := m.Bytes(check.Units)
		labels := share * bytes / post.LabelSize
		computing, seeking := check.secondsPerLabel()
		reading := min(labels*seeking, secondsFor(bytes, check.On.Rate)) // a dense check reads straight through
		devices[check.On] += labels*computing + reading
		cores[check.On.Machine] += labels * computing / float64(max(check.On.Machine.CPU.Cores, 1))
	}
	return duration(max(devices.longest(), cores.longest()))
}

// Seeks reports whether the device is taken for a hard disk, whose samples do not show the speed of the core. Without
// a sample, its read rate alone decides.
func (c *Check) Seeks() bool {
	return c.On.Rate < fastestHardDisk && c.SampleRate < maxSeeksPerSecond
}

// secondsPerLabel divides the time of a sample between the core and the disk.
func (c *Check) secondsPerLabel() (computing, seeking float64) {
	computing = post.LabelSize / AssumedCoreLabels
	switch {
	case c.SampleRate > 0 && c.Seeks():
		return computing, 1/c.SampleRate - computing
	case c.SampleRate > 0: // each label of a sample is on a page of its own
		seeking = min(assumedFlashRead, 0.5/c.SampleRate)
		return 1/c.SampleRate - seeking, seeking
	case c.Seeks():
		return computing, assumedSeek
	default:
		return computing, 0
	}
}
