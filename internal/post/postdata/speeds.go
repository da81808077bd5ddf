package postdata

import (
	"math"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
)

const (
	// meterWindow is the time of work after which a measurement counts about a third.
	meterWindow = 30 * time.Minute
	// choiceTTL is how long a number of nonces is used while the proofs do not become more.
	choiceTTL = 5 * time.Minute
)

// meter is a moving average of a rate.
type meter struct{ amount, seconds float64 }

// assumed returns a meter that begins as if it had measured a rate for some time.
func assumed(rate float64, weight time.Duration) meter {
	return meter{rate * weight.Seconds(), weight.Seconds()}
}

func (m *meter) add(amount float64, took time.Duration) {
	decay := math.Exp(-took.Seconds() / meterWindow.Seconds())
	m.amount = m.amount*decay + amount
	m.seconds = m.seconds*decay + took.Seconds()
}

// rate is finite also if the clock was too coarse for the work.
func (m *meter) rate() float64 { return m.amount / max(m.seconds, 1e-9) }

// speeds is what a scheduler has measured of the cores and of other machines, in the units of forecast.CPU. A solution
// counts as the hashes that it needs on average.
type speeds struct {
	hash, scan, remote meter
	// shared is the part of the cores that scanned while hash was measured.
	shared meter
	// scanning is the time that all threads have scanned.
	scanning time.Duration
	// asked is since when the time of other machines is not counted; zero while they have no work.
	asked time.Time
	// rehearsed is the hashing of the last rehearsal that has measured it.
	rehearsed   meter
	rehearsedAt time.Time
}

func assumedSpeeds() speeds {
	return speeds{
		hash: assumed(forecast.AssumedHashRate, 10*time.Second), scan: assumed(forecast.AssumedScanRate, time.Second),
		remote: assumed(0, 10*time.Second), shared: assumed(0, 10*time.Second),
	}
}

// setRemoteBusy records whether other machines have work from now on.
func (s *speeds) setRemoteBusy(now time.Time, asking bool) {
	if !s.asked.IsZero() {
		s.remote.add(0, now.Sub(s.asked))
	}
	s.asked = time.Time{}
	if asking {
		s.asked = now
	}
}

// Rates are the speeds of a machine and of one of its disks.
type Rates struct {
	CPU forecast.CPU
	// Read is the bytes that the disk delivers in a second.
	Read float64
}

// cpu returns what computes for a job. The caller holds the mutex.
func (s *Scheduler) cpu(j *job) forecast.CPU {
	c := forecast.CPU{Cores: s.threads, ScanRate: s.speeds.scan.rate()}
	// The measured rate is scaled up to cores that do not scan at the same time, by a factor of at most 4.
	c.HashRate = s.speeds.hash.rate() / max(1-s.speeds.shared.rate(), 0.25)
	if j.Remote > 0 {
		c.RemoteHashRate = s.speeds.remote.rate()
	}
	if !j.Local {
		c.HashRate = 0
		c.RemoteHashRate = max(c.RemoteHashRate, forecast.AssumedHashRate)
	}
	return c
}

// choice is the best number of nonces for the jobs that a scheduler had at some time.
type choice struct {
	nonces uint32
	jobs   int
	at     time.Time
}

// nonces returns the number for a job's pass. It is asked again after each nonce group, because the other proofs of a
// gap arrive while the first is solved, and the rates become known.
func (s *Scheduler) nonces(j *job) uint32 {
	if j.Nonces > 0 {
		return j.Nonces
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.choice.at) >= choiceTTL || len(s.jobs) > s.choice.jobs {
		server := forecast.Server{CPU: s.cpu(j)}
		for _, d := range s.disks {
			units := make([]uint32, len(d.parts))
			for i, p := range d.parts {
				units[i] = uint32(math.Ceil(float64(p.job.Devices[d.name]) / j.Model.Bytes(1)))
			}
			server.Disks = append(server.Disks, forecast.Disk{Rate: d.rate.rate(), Units: units})
		}
		s.choice = choice{nonces: j.Model.Best(server).Proof.Nonces, jobs: len(s.jobs), at: time.Now()}
	}
	return s.choice.nonces
}

// Turn is the time in which a proof has a disk. The proof reports its work to it.
type Turn struct {
	// Device is the disk's name.
	Device string
	// Threads is how many should scan: twice the disk's share, since disks differ.
	Threads int

	s    *Scheduler
	part *part
	due  time.Time
	// reading and scanning get the measurements.
	reading, scanning *meter
}

func (s *Scheduler) turn(p *part) *Turn {
	s.mu.Lock()
	defer s.mu.Unlock()
	used := 0
	for _, d := range s.disks {
		used += min(len(d.parts), 1)
	}
	return &Turn{
		Device: p.disk.name, Threads: min(2*s.threads/max(used, 1)+1, s.threads), s: s, part: p,
		due: p.job.due(time.Now()), reading: &p.disk.rate, scanning: &s.speeds.scan,
	}
}

// Read counts bytes, and the time in which the disk was busy with them.
func (t *Turn) Read(bytes uint64, took time.Duration) {
	t.s.locked(func() {
		t.reading.add(float64(bytes), took)
		t.part.read.amount += float64(bytes)
		t.part.read.seconds += took.Seconds()
		t.part.left -= min(bytes, t.part.left)
		t.part.job.cost.Bytes += bytes
	})
}

// Scanned counts the time of a core for bytes and a number of nonce groups.
func (t *Turn) Scanned(bytes uint64, groups uint32, took time.Duration) {
	t.s.locked(func() {
		t.scanning.add(float64(bytes)*float64(groups), took)
		t.s.speeds.scanning += took
	})
}
