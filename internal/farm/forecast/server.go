package forecast

import (
	"math"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

// Values for hardware that was not measured.
const (
	// AssumedReadRate is typical for a hard disk with one sequential reader.
	AssumedReadRate = 200e6
	// AssumedHashRate is typical for a core with the RandomX dataset.
	AssumedHashRate = 500
	// AssumedScanRate is typical for a core with AES instructions.
	AssumedScanRate = 4e9
	// AssumedNonces is what go-spacemesh uses on mainnet.
	AssumedNonces = 288
)

const (
	// safeDeviations is the distance from the expected time that about one gap in a thousand exceeds.
	safeDeviations = 3
	// safeLoad is the share of the cores that a safe estimate counts on: k2pow takes a random time, and the machine has
	// other work.
	safeLoad = 0.8
)

// MinReading is how long a proof must read to show the rate of its own place on a disk.
const MinReading = time.Second

// CPU describes what computes for a server.
type CPU struct {
	Cores int
	// HashRate is the RandomX hashes of one core in a second.
	HashRate float64
	// ScanRate is the bytes that one core scans in a second for one group of 16 nonces.
	ScanRate float64
	// RemoteHashRate is the hashes in a second that k2pow workers add.
	RemoteHashRate float64
}

// Disk is a physical device with the identities that prove in one gap.
type Disk struct {
	// Rate is the bytes that one sequential reader gets in a second.
	Rate float64
	// Units has an entry for each identity.
	Units []uint32
	// Slowness is empty, or has a value for each identity; see Identity.
	Slowness []float64
	// Read has the bytes that the first identities have read already, so their k2pow is solved.
	Read []float64
}

// Server is a machine whose disks share its cores.
type Server struct {
	CPU   CPU
	Disks []Disk
}

// Times is the time from the start of a gap until the last proof.
type Times struct {
	Expected time.Duration
	// Safe is exceeded in about one gap in a thousand.
	Safe time.Duration
}

// DiskTimes is the forecast for a disk.
type DiskTimes struct {
	Times
	// Reading is the part of Expected in which the disk would read if it never had to wait for the cores.
	Reading time.Duration
}

// Forecast is what a server needs for a gap. Its Times end with its last disk.
type Forecast struct {
	Times
	Proof Proof
	// Disks are in the order of the server's.
	Disks []DiskTimes
	// Hashes is the k2pow of all identities. Hashing and Scanning are how long each would occupy all cores.
	Hashes            float64
	Hashing, Scanning time.Duration
	// CPUBound is true if the cores have more work than the last disk.
	CPUBound bool
}

// load is a sum of independent amounts of work.
type load struct{ mean, variance float64 }

func (l *load) add(mean, deviation float64) {
	l.mean += mean
	l.variance += deviation * deviation
}

func (l load) plusDeviations(deviations float64) float64 {
	return l.mean + deviations*math.Sqrt(l.variance)
}

// demand is the work that the proofs of a disk still need.
type demand struct {
	// weighted are the bytes times their slowness.
	bytes, weighted load
	// hashes is all k2pow, and firstHashes the part without which the disk cannot begin to read.
	hashes, firstHashes float64
	// reading is in seconds of the disk. hashing and scanning are in seconds of all cores and k2pow workers.
	reading, hashing, scanning float64
}

// secondsWithAllCores returns the seconds of a disk that has all cores for its scanning.
func (d *demand) secondsWithAllCores(deviations, readRate, scanRate float64) float64 {
	return max(
		secondsFor(d.weighted.plusDeviations(deviations), readRate),
		secondsFor(d.bytes.plusDeviations(deviations), scanRate))
}

// demandOf returns the bytes and the hashes that the proofs of a disk still need, without their times.
func (m *Model) demandOf(disk *Disk, proof *Proof) (d demand) {
	for i, units := range disk.Units {
		mean := m.Bytes(units) * proof.Share
		deviation := m.Bytes(units) * proof.Deviation
		if hasBegun := i < len(disk.Read); hasBegun {
			// Its k2pow is solved. A proof that has read more than expected still counts with one deviation.
			mean = max(mean-disk.Read[i], min(mean, deviation))
		} else {
			d.hashes += float64(units) * proof.Hashes
		}
		if i == 0 {
			d.firstHashes = d.hashes // the disk cannot begin to read before this k2pow is solved
		}
		d.bytes.add(mean, deviation)
		if i < len(disk.Slowness) && disk.Slowness[i] > 0 {
			mean *= disk.Slowness[i]
			deviation *= disk.Slowness[i]
		}
		d.weighted.add(mean, deviation)
	}
	return d
}

// Forecast returns the times of a server that reads each disk with one reader, and solves k2pow ahead for the disk
// that will be idle soonest.
func (m *Model) Forecast(s Server, nonces uint32) Forecast {
	f := Forecast{Proof: m.Proof(nonces), Disks: make([]DiskTimes, len(s.Disks))}
	cores := float64(max(s.CPU.Cores, 1))
	hashRate := cores*s.CPU.HashRate + s.CPU.RemoteHashRate
	work := workload{demands: make([]demand, len(s.Disks)), scanRate: cores * s.CPU.ScanRate / f.Proof.groups()}
	var scanning float64
	for i, disk := range s.Disks {
		d := m.demandOf(&disk, &f.Proof)
		d.reading = secondsFor(d.weighted.mean, disk.Rate)
		d.scanning = secondsFor(d.bytes.mean, work.scanRate)
		hashedWhileScanning := d.scanning * s.CPU.RemoteHashRate // by the k2pow workers
		d.hashing = secondsFor(max(d.hashes-hashedWhileScanning, 0), hashRate)
		work.demands[i] = d
		work.startDelay += secondsFor(d.firstHashes, hashRate)
		f.Hashes += d.hashes
		scanning += d.scanning
	}
	f.Hashing = duration(secondsFor(f.Hashes, hashRate))
	f.Scanning = duration(scanning)

	for i, disk := range s.Disks {
		if len(disk.Units) == 0 {
			continue
		}
		times, cpuBound := work.timesOf(&disk, &work.demands[i])
		f.Disks[i] = times
		f.Safe = max(f.Safe, times.Safe)
		if times.Expected > f.Expected {
			f.Expected = times.Expected
			f.CPUBound = cpuBound
		}
	}
	return f
}

// workload has the demands of all disks that share the cores of a server.
type workload struct {
	demands  []demand
	scanRate float64
	// startDelay is the seconds until all disks have their first k2pow. Any disk may be the last to get it.
	startDelay float64
}

// timesOf returns when a disk is done: when it has read all its data, or when the cores have got through their work,
// whichever is later.
func (w *workload) timesOf(disk *Disk, d *demand) (_ DiskTimes, cpuBound bool) {
	startDelay := w.startDelay
	if len(disk.Read) > 0 { // it is reading already
		startDelay = 0
	}
	hashing, scanning := w.coreSecondsUntil(d.reading)
	coresBusy := hashing + scanning
	lastRead := max(d.reading-scanning, 0) / float64(len(disk.Units)) // the last identity is read after the last k2pow

	const noDeviations = 0
	expected := max(startDelay+d.secondsWithAllCores(noDeviations, disk.Rate, w.scanRate), coresBusy+lastRead)
	// The safe estimate counts on only a share (safeLoad) of the cores. The last proof may then need a further pass.
	deviationOfOne := math.Sqrt(d.weighted.variance / float64(len(disk.Units)))
	safeForCores := coresBusy/safeLoad + lastRead + secondsFor(safeDeviations*deviationOfOne, disk.Rate)
	safe := max(startDelay+d.secondsWithAllCores(safeDeviations, disk.Rate, w.scanRate), safeForCores)
	times := Times{Expected: duration(expected), Safe: duration(safe)}
	return DiskTimes{Times: times, Reading: duration(d.reading)}, coresBusy > d.reading
}

// coreSecondsUntil returns the work of the cores until a disk with a time of reading is done. All disks get their k2pow
// at the pace at which they read, so a slower disk has had only a part of its work by then.
func (w *workload) coreSecondsUntil(reading float64) (hashing, scanning float64) {
	for _, d := range w.demands {
		part := 1.0
		if d.reading > reading {
			part = reading / d.reading
		}
		hashing += part * d.hashing
		scanning += part * d.scanning
	}
	return hashing, scanning
}

// Best returns the forecast with the best number of nonces: the smallest one whose mean of the disks' safe times is
// within half a percent or a second of the shortest. Further nonces would gain nearly nothing, and use up the cores'
// reserve. The mean keeps one slow disk from taking the cores that the others need.
func (m *Model) Best(s Server) Forecast {
	var means []float64
	shortest := math.Inf(1)
	for nonces := uint32(post.NoncesPerGroup); nonces <= post.NumNonces && shortest > 1; nonces += post.NoncesPerGroup {
		mean := m.Forecast(s, nonces).meanSafeSeconds(s)
		means = append(means, mean)
		shortest = min(shortest, mean)
		if mean > 2*shortest {
			break // the cores have long been the limit
		}
	}
	best := slices.IndexFunc(means, func(mean float64) bool { return mean <= shortest+max(shortest/200, 1) })
	return m.Forecast(s, uint32(best+1)*post.NoncesPerGroup)
}

// meanSafeSeconds returns the harmonic mean of the safe times of all units in seconds, which a disk that is nearly dead
// does not decide.
func (f Forecast) meanSafeSeconds(s Server) float64 {
	var units, rate float64
	for i, d := range s.Disks {
		for _, n := range d.Units {
			units += float64(n)
			rate += float64(n) / max(f.Disks[i].Safe.Seconds(), 1e-9)
		}
	}
	return secondsFor(units, rate)
}
