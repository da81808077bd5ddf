package forecast

import (
	"math"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

// Values for hardware that was not measured.
const (
	// AssumedReadRate is that of a hard disk with one sequential reader.
	AssumedReadRate = 200e6
	// AssumedHashRate is that of a core with the RandomX dataset.
	AssumedHashRate = 500
	// AssumedScanRate is that of a core with AES instructions.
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
	// Slowness is empty, or has that of each identity; see Identity.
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

// Forecast is what a server needs for a gap. Its Times are those of its last disk.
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
	l.mean = l.mean + mean
	l.variance = l.variance + deviation*deviation
}

func (l load) at(deviations float64) float64 { return l.mean + deviations*math.Sqrt(l.variance) }

// demand is the work for a disk in seconds: of the disk, and of all cores and k2pow workers.
type demand struct {
	// weighted are the bytes times their slowness.
	bytes, weighted            load
	reading, hashing, scanning float64
}

// alone returns the seconds of a disk that has all cores for its scanning.
func (d *demand) alone(deviations, readRate, scanRate float64) float64 {
	return max(secondsFor(d.weighted.at(deviations), readRate), secondsFor(d.bytes.at(deviations), scanRate))
}

// work returns the bytes and the hashes that the proofs of a disk still need, and the hashes before it can read.
func (m *Model) work(d *Disk, p *Proof) (bytes, weighted load, hashes, first float64) {
	for k, units := range d.Units {
		mean, deviation := m.Bytes(units)*p.Share, m.Bytes(units)*p.Deviation
		if k < len(d.Read) { // one that has read more than the mean is not done either
			mean = max(mean-d.Read[k], min(mean, deviation))
		} else if hashes += float64(units) * p.Hashes; k == 0 {
			first = hashes
		}
		bytes.add(mean, deviation)
		if k < len(d.Slowness) && d.Slowness[k] > 0 {
			mean = mean * d.Slowness[k]
			deviation = deviation * d.Slowness[k]
		}
		weighted.add(mean, deviation)
	}
	return bytes, weighted, hashes, first
}

// Forecast returns the times of a server that reads each disk with one reader, and solves k2pow ahead for the disk
// that will be idle soonest.
func (m *Model) Forecast(s Server, nonces uint32) Forecast {
	f := Forecast{Proof: m.Proof(nonces), Disks: make([]DiskTimes, len(s.Disks))}
	cores := float64(max(s.CPU.Cores, 1))
	hashRate, scanRate := cores*s.CPU.HashRate+s.CPU.RemoteHashRate, cores*s.CPU.ScanRate/f.Proof.groups()
	demands := make([]demand, len(s.Disks))
	var lead, scanning float64 // any disk may be the last to get its first k2pow
	for i, disk := range s.Disks {
		d := &demands[i]
		bytes, weighted, hashes, first := m.work(&disk, &f.Proof)
		d.bytes, d.weighted, lead = bytes, weighted, lead+secondsFor(first, hashRate)
		d.reading, d.scanning = secondsFor(weighted.mean, disk.Rate), secondsFor(d.bytes.mean, scanRate)
		// While the cores scan, k2pow workers hash.
		d.hashing = secondsFor(max(hashes-d.scanning*s.CPU.RemoteHashRate, 0), hashRate)
		f.Hashes = f.Hashes + hashes
		scanning = scanning + d.scanning
	}
	f.Hashing, f.Scanning = duration(secondsFor(f.Hashes, hashRate)), duration(scanning)
	for i, disk := range s.Disks {
		if len(disk.Units) == 0 {
			continue
		}
		d := &demands[i]
		hashing, scanning := until(demands, d.reading)
		// The last identity is read after the last k2pow.
		busy := hashing + scanning
		last := max(d.reading-scanning, 0) / float64(len(disk.Units))
		waits := lead
		if len(disk.Read) > 0 {
			waits = 0
		}
		expected := max(waits+d.alone(0, disk.Rate, scanRate), busy+last)
		safe := max(waits+d.alone(safeDeviations, disk.Rate, scanRate), busy/safeLoad+last)
		f.Disks[i] = DiskTimes{Times{duration(expected), duration(safe)}, duration(d.reading)}
		f.Safe = max(f.Safe, f.Disks[i].Safe)
		if f.Disks[i].Expected > f.Expected {
			f.Expected = f.Disks[i].Expected
			f.CPUBound = busy > d.reading
		}
	}
	return f
}

// until returns the work of the cores until a disk with a time of reading is done. All disks get their k2pow at the
// pace at which they read, so a slower one has had only a part of its work by then.
func until(demands []demand, reading float64) (hashing, scanning float64) {
	for _, d := range demands {
		part := 1.0
		if d.reading > reading {
			part = reading / d.reading
		}
		hashing = hashing + part*d.hashing
		scanning = scanning + part*d.scanning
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
		mean := m.Forecast(s, nonces).mean(s)
		means = append(means, mean)
		shortest = min(shortest, mean)
		if mean > 2*shortest {
			break // the cores have long been the limit
		}
	}
	best := slices.IndexFunc(means, func(mean float64) bool { return mean <= shortest+max(shortest/200, 1) })
	return m.Forecast(s, uint32(best+1)*post.NoncesPerGroup)
}

// mean returns the harmonic mean of the safe times of all units in seconds, which a disk that is nearly dead does not
// decide.
func (f Forecast) mean(s Server) float64 {
	var units, rate float64
	for i, d := range s.Disks {
		for _, n := range d.Units {
			units, rate = units+float64(n), rate+float64(n)/max(f.Disks[i].Safe.Seconds(), 1e-9)
		}
	}
	return secondsFor(units, rate)
}
