package farmsim

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/network"
)

const (
	// seek is the time of a disk to reach another file.
	seek = 15 * time.Millisecond
	// seekLoss is the share of its rate that a disk loses with many readers; with two it is half of that.
	seekLoss = 0.4
)

// ErrDead is the error of reading a disk whose rate is zero.
var ErrDead = errors.New("input/output error")

// Server is a machine with disks. It is safe for concurrent use.
type Server struct {
	// Scheduler may be replaced between proofs, as by a restart.
	Scheduler *postdata.Scheduler

	params network.PostParams
	model  *forecast.Model
	cpu    forecast.CPU
	// pool is held while the k2pow workers solve a nonce group.
	pool chan struct{}

	mu    sync.Mutex
	disks int
	// solvers counts the proofs that hash, and threads those that scan; demand is the cores that these could use.
	solvers, threads int
	demand           float64
}

// NewServer returns a server without disks. With a RemoteHashRate, its proofs also use k2pow workers.
func NewServer(params network.PostParams, cpu forecast.CPU) *Server {
	return &Server{
		Scheduler: postdata.NewScheduler(cpu.Cores), params: params, model: forecast.New(params), cpu: cpu,
		pool: make(chan struct{}, 1),
	}
}

// scanningCores returns what the kernel gives to the threads that scan. The caller holds the mutex.
func (s *Server) scanningCores() float64 {
	share := float64(s.threads) / float64(max(s.threads+s.solvers*s.cpu.Cores, s.cpu.Cores))
	return min(s.demand, share*float64(s.cpu.Cores))
}

// hashRate returns the hashes that a solver gets in a second.
func (s *Server) hashRate() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return (float64(s.cpu.Cores) - s.scanningCores()) * s.cpu.HashRate / float64(s.solvers)
}

func (s *Server) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// Disk is a hard disk of a server.
type Disk struct {
	// Name identifies the physical device.
	Name string

	server  *Server
	rate    float64
	readers int
	stats   Stats
}

// Stats is what a disk has done.
type Stats struct {
	// Reading is the time that one sequential reader needs for all that was read.
	Reading time.Duration
	// Readers is the largest number at a time.
	Readers int
}

// AddDisk adds a disk that delivers rate bytes in a second to one reader.
func (s *Server) AddDisk(rate float64) *Disk {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.disks++
	return &Disk{Name: fmt.Sprint("disk", s.disks), server: s, rate: rate}
}

// sharedRate returns what each reader gets in a second. The caller holds the server's mutex.
func (d *Disk) sharedRate() float64 {
	readers := float64(d.readers)
	return d.rate * (1 - seekLoss*(1-1/readers)) / readers
}

// SetRate changes the rate. With zero the disk is dead: its proofs get their k2pow, and then fail with ErrDead.
func (d *Disk) SetRate(rate float64) { d.server.locked(func() { d.rate = rate }) }

// Stats returns what the disk has done since it was added.
func (d *Disk) Stats() (stats Stats) {
	d.server.locked(func() { stats = d.stats })
	return stats
}
