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
	l.mean, l.variance = l.mean+mean, l.variance+deviation*deviation
}

func (l load) at(deviations float64) float64 { return l.mean + deviations*math.Sqrt(l.variance) }

// Forecast returns the times of a server that reads each disk with one reader, and solves k2pow ahead.
func (m *Model) Forecast(s Server, nonces uint32) Forecast {
	f := Forecast{Proof: m.Proof(nonces), Disks: make([]DiskTimes, len(s.Disks))}
	cores := float64(max(s.CPU.Cores, 1))
	hashRate, scanRate := cores*s.CPU.HashRate+s.CPU.RemoteHashRate, cores*s.CPU.ScanRate/f.Proof.groups()
	bytes := make([]load, len(s.Disks))
	var lead, scanning float64 // any disk may be the last to get its first k2pow
	for i, d := range s.Disks {
		for k, units := range d.Units {
			bytes[i].add(m.Bytes(units)*f.Proof.Share, m.Bytes(units)*f.Proof.Deviation)
			f.Hashes += float64(units) * f.Proof.Hashes
			if k == 0 {
				lead += secondsFor(float64(units)*f.Proof.Hashes, hashRate)
			}
		}
		scanning += secondsFor(bytes[i].mean, scanRate)
	}
	hashing := secondsFor(f.Hashes, hashRate)
	f.Hashing, f.Scanning = duration(hashing), duration(scanning)
	// While the cores scan, only k2pow workers hash.
	local := secondsFor(max(f.Hashes-scanning*s.CPU.RemoteHashRate, 0), hashRate)
	for i, d := range s.Disks {
		if len(d.Units) == 0 {
			continue
		}
		rate, count := min(d.Rate, scanRate), float64(len(d.Units))
		reading := secondsFor(bytes[i].mean, rate)
		// The last identity is read after the last k2pow.
		busy, last := local+scanning, max(reading-scanning, 0)/count
		byCores := busy + last
		expected := max(lead+reading, byCores)
		safe := max(lead+secondsFor(bytes[i].at(safeDeviations), rate), busy/safeLoad+last)
		f.Disks[i] = DiskTimes{Times{duration(expected), duration(safe)}, duration(secondsFor(bytes[i].mean, d.Rate))}
		if f.Safe = max(f.Safe, f.Disks[i].Safe); f.Disks[i].Expected > f.Expected {
			f.Expected, f.CPUBound = f.Disks[i].Expected, busy > secondsFor(bytes[i].mean, d.Rate)
		}
	}
	return f
}

// Best returns the forecast with the best number of nonces: the smallest one whose safe time is within half a percent
// or a second of the shortest. Further nonces would gain nearly nothing, and use up the cores' reserve.
func (m *Model) Best(s Server) Forecast {
	var all []Forecast
	shortest := Never
	for nonces := uint32(post.NoncesPerGroup); nonces <= post.NumNonces; nonces += post.NoncesPerGroup {
		f := m.Forecast(s, nonces)
		if all, shortest = append(all, f), min(shortest, f.Safe); f.Scanning > shortest {
			break // scanning only grows
		}
	}
	enough := shortest + max(shortest/200, time.Second)
	return all[slices.IndexFunc(all, func(f Forecast) bool { return f.Safe <= enough })]
}
