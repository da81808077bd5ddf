package postworker

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// Config is the service's configuration. Zero values take the defaults.
type Config struct {
	// Network has the network's parameters.
	Network network.Params
	// Disks have the PoST data. Without any, and without DiskRoot, the worker only solves proofs of work.
	Disks []settings.Disk
	settings.Storage
	// StateDir has the work of the proofs on read-only disks, and the mount points of Disks. Without it a restart loses
	// these.
	StateDir string
	// Role is the role of a worker that has joined a node; default contract.OwnRole.
	Role string
	// Kinds are the accepted tasks; default all that the worker can do.
	Kinds []contract.TaskKind
	// Inits is how many identities' labels are computed at a time; default 1. Copies do not count.
	Inits int
	settings.Proving
	settings.RemoteWork
	// CertDir has the credentials for connections to other workers (package enrollment).
	CertDir string
	// Providers are the OpenCL devices that initialize data, by their ids (package provider);
	// default are the cores. New data waits for devices that are missing or fail.
	Providers []uint32
	// MaxFileSize is the size of label files in bytes.
	MaxFileSize uint64
	// Batch is how many labels the cores make between checks of the context; default 16384.
	Batch uint64
	// Normal runs threads at normal priority, instead of yielding to other programs.
	Normal bool
	// Heartbeat is the interval of heartbeats; default 1 s.
	Heartbeat time.Duration
	// Poll is how often to ask for tasks without a notice; default a layer, and longer if layers are short.
	Poll time.Duration
	// Retry is the delay of a task after a disk error; default a layer, and at most 1 min.
	Retry time.Duration
	// K2PowAttempt is the longest attempt at another worker's proof of work; default 15 s. A server can exceed its
	// turn of a minute by that much.
	K2PowAttempt time.Duration
	// Scan is how often each disk is probed, and the least time between two scans of it; default 10 s.
	Scan time.Duration
	// DiskTimeout is how long a system call may take before its disk counts as hung; default a layer, from 5 to 30 s.
	DiskTimeout time.Duration
	// Place is the name of the storage worker, which must not change at a restart. With a disk's name it identifies a
	// mount point in the queue. Default is the host's name.
	Place string
}

// Pow solves and verifies proofs of work. randomx.Lazy and randomx.Hasher implement it.
type Pow interface {
	post.PowHasher
	Solve(ctx context.Context, task post.PowTask) (pow uint64, err error)
}

// Deps are the service's dependencies. Queue and Log are required.
type Deps struct {
	Queue    workqueue.Queue
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Pow may be shared with other services of the process; nil loads RandomX when it is needed, in
	// light mode for easy proofs, else in fast mode.
	Pow Pow
	// Scheduler shares cores and disks among all tasks; nil is one for Threads cores.
	Scheduler *postdata.Scheduler
	// Engine computes labels; nil uses the cores.
	Engine func() post.Engine
}

// Service is one worker process.
type Service struct {
	cfg       Config
	deps      Deps
	worker    contract.Worker
	params    post.Params
	pow       Pow
	localPow  *randomx.Lazy // closed at the end
	metrics   *metrics
	lifecycle telemetry.Lifecycle
	devices   devices
	disks     *diskSet
	lanes     []*lane
	// permits has the copies to other machines that the node has allowed.
	permits   *permits
	gpus      gpuWorkers
	running   *running
	delegates delegates
	// reportNow asks for a report, which fetches requests and delivers results.
	reportNow actor.Signal
	// hasNews is set by each notice of the queue, and cleared before each report.
	hasNews atomic.Bool
	// followErr is why the worker gets no notices; nil if it does.
	followErr atomic.Pointer[error]
	// reportErr is the result of the last report; nil before the first one.
	reportErr atomic.Pointer[error]
	// One copy and one repair at a time may use an engine beside the initializations.
	gapSlot, repairSlot *semaphore.Weighted
	// finishSlots has maxOpenFinishes.
	finishSlots *semaphore.Weighted
}

// New validates the configuration; it uses neither the disks nor the queue.
func New(cfg Config, deps Deps) (*Service, error) {
	if err := validate(&cfg, &deps); err != nil {
		return nil, fmt.Errorf("post-worker: %w", err)
	}
	cfg.setDefaults()
	if deps.Scheduler == nil {
		deps.Scheduler = postdata.NewScheduler(cfg.Threads)
	}
	s := &Service{
		cfg: cfg, deps: deps, params: atx.PostParams(&cfg.Network), pow: deps.Pow, running: newRunning(),
		worker:  contract.Worker{Name: cfg.Place, Role: cfg.Role, Secret: rand.Text()},
		gapSlot: semaphore.NewWeighted(1), repairSlot: semaphore.NewWeighted(1),
		finishSlots: semaphore.NewWeighted(maxOpenFinishes),
	}
	s.disks = new(diskSet)
	s.permits = newPermits()
	s.lanes = newLanes(cfg.Kinds)
	if cfg.Role != contract.OwnRole {
		s.followErr.Store(new(error(errNotConnected)))
	}
	if s.pow == nil {
		s.localPow = randomx.NewLazy(randomx.Config{
			Key: []byte(post.PowKey), Mode: randomx.ModeFor(s.params.PowDifficulty),
			VMs: cfg.Threads, InitCores: cfg.Threads, Nice: s.nice(cpu.ProvingNice),
		}, time.Minute)
		s.pow = s.localPow
	}
	s.metrics = newMetrics(deps.Registry)
	metric.Register(deps.Registry, gpuMetrics{&s.gpus}, slowDisks{s.disks.list})
	health.Of(deps.Log).Watch(s.gpus.findings)
	health.Of(deps.Log).Watch(slowDisks{s.disks.list}.findings)
	return s, nil
}

// validate returns all problems of the configuration and the dependencies at once.
func validate(cfg *Config, deps *Deps) error {
	var problems []error
	p := atx.PostParams(&cfg.Network)
	hasPostParams := p.LabelsPerUnit > 0 && p.K1 > 0 && p.K2 > 0 && p.Scrypt.Valid()
	if !hasPostParams {
		problems = append(problems, errors.New("network: PoST parameters must be set"))
	}
	if cfg.Nonces%post.NoncesPerGroup != 0 || cfg.Nonces > post.NumNonces {
		problems = append(problems, fmt.Errorf("nonces: %d is not a multiple of 16 up to 4096", cfg.Nonces))
	}
	if cfg.MaxFileSize < 1024 {
		problems = append(problems, fmt.Errorf("max file size: %d is less than 1024", cfg.MaxFileSize))
	}
	for _, k := range cfg.Kinds {
		if !k.Known() {
			problems = append(problems, fmt.Errorf("kinds: %q is unknown", k))
		}
		if !cfg.mayHaveDisks() && k.OnDisk() {
			problems = append(problems, fmt.Errorf("kinds: %s needs a disk", k))
		}
	}
	if deps.Queue == nil || deps.Log == nil {
		problems = append(problems, errors.New("deps: Queue and Log are required"))
	}
	return errors.Join(problems...)
}

func (c *Config) setDefaults() {
	setDefault(&c.Inits, 1)
	setDefault(&c.Batch, 16384)
	setDefault(&c.Heartbeat, time.Second)
	setDefault(&c.Poll, max(c.Network.LayerDuration, contract.RepairInterval(c.Network.LayerDuration)))
	setDefault(&c.Retry, min(time.Minute, c.Network.LayerDuration))
	setDefault(&c.K2PowAttempt, 15*time.Second)
	setDefault(&c.Scan, 10*time.Second)
	setDefault(&c.DiskTimeout, min(diskwatch.DefaultTimeout, max(c.Network.LayerDuration, 5*time.Second)))
	if c.Place == "" {
		c.Place, _ = os.Hostname() // without a name, all machines share one
	}
	c.Role = cmp.Or(c.Role, contract.OwnRole)
	if len(c.Kinds) == 0 {
		c.Kinds = contract.TaskKinds()
		if !c.mayHaveDisks() {
			c.Kinds = []contract.TaskKind{contract.K2Pow}
		}
	}
}

func (c *Config) mayHaveDisks() bool { return len(c.Disks) > 0 || c.DiskRoot != "" }

func setDefault[T int | uint32 | uint64 | time.Duration](v *T, def T) {
	if *v <= 0 {
		*v = def
	}
}

func (s *Service) nice(level int) int {
	if s.cfg.Normal {
		return 0
	}
	return level
}

// Ready returns nil while the worker accepts tasks.
func (s *Service) Ready() error {
	if err := s.lifecycle.Ready(); err != nil {
		return fmt.Errorf("post-worker: %w", err)
	}
	return s.connectionErr()
}

// delegates reports whether the proofs of work of this worker also go to the queue, for workers that have no proof.
func (c *Config) delegates() bool { return c.RemoteK2Pow == settings.ClusterPow }
