package node

import (
	"cmp"
	"path/filepath"
	"runtime"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/services/activation"
	postworker "github.com/smeshery/smeshery/services/post-worker"
)

// Directories in the data directory.
const (
	// diskStateDir has what the post-worker knows of its disks.
	diskStateDir = "disks"
	// workersDir has the list of the workers, and the CA of their certificates.
	workersDir = "workers"
)

func (c *Config) activation() activation.Config {
	s := c.Settings
	coinbase, _ := address.Parse(c.Network.HRP, s.Smeshing.Coinbase) // it is valid or empty: see Check
	out := activation.Config{
		Network: c.Network, Live: true, Identities: filepath.Join(c.DataDir, keyfile.Dir), Seed: c.Seed,
		Process: c.process(), Verifying: s.Smeshing.VerifyingOpts.Verifying,
		Schedules: s.Schedules(), Coinbase: coinbase, Poet: s.Poet.PoetClient, Certifier: s.Certifier.Client,
		Off: !s.Smeshing.Start, Units: s.Smeshing.Opts.NumUnits,
		Activation: s.Smeshery.Activation, Retention: s.Smeshery.Retention, Pruning: s.Main.Pruning,
		DataRoots:    s.DataRoots(),
		PostServices: activation.PostServices{Plain: s.API.PostListener, Connections: s.Smeshery.Limits},
	}
	if len(out.InitKeys) == 0 { // identities with their own units smesh all the same
		out.InitKeys = keyfile.Patterns{"none"}
	}
	out.Destinations = c.destinations()
	out.LeaseTTL = c.identityLeaseTTL()
	out.WorkerListener = activation.WorkerListener{
		Address: c.WorkerListener, Advertised: s.Smeshery.WorkerAddresses, Dir: filepath.Join(c.DataDir, workersDir),
		Settings: c.workerSettings, OwnWorker: c.workerName(),
		OwnWorkerCopies: s.Runs(contract.PostWorkerService) && !c.hasOnlyWorker(),
	}
	if c.DatabaseURL == "" {
		out.DatabaseDir = filepath.Join(c.DataDir, postgres.Dir)
	} else {
		out.Bus = cmp.Or(c.NATS.URL, "embedded")
	}
	if c.tlsForPost() {
		p := &out.PostServices
		p.TLS = s.API.TLSListener
		p.CAFile = s.API.TLSCACert
		p.CertFile = s.API.TLSCert
		p.KeyFile = s.API.TLSKey
	}
	return out
}

func (c *Config) worker() postworker.Config {
	own := &c.Settings.Smeshery
	data := &c.Settings.Smeshing.Opts
	out := postworker.Config{
		Network: c.Network, Proving: c.Settings.Smeshing.ProvingOpts, RemoteWork: own.RemoteWork,
		Place: c.workerName(), Storage: own.Storage, CertDir: c.workerCredentials(),
		Disks: c.Settings.Disks(), StateDir: filepath.Join(c.DataDir, diskStateDir), MaxFileSize: data.MaxFileSize,
	}
	if c.Settings.HasNoDisks() {
		out.DiskRoot = ""
	}
	if c.Joined != nil {
		out.Role = c.Joined.Role
	}
	if c.Joined != nil && len(own.Disks) == 0 {
		out.Disks = nil // the default directory would fill the disk of the system
		out.DiskRoot = cmp.Or(out.DiskRoot, settings.WorkerDiskRoot)
	}
	if c.hasOnlyWorker() {
		out.CopyListener = ""
	}
	if id, ok := data.Provider.ID(); ok && id != provider.CPU {
		out.Providers = []uint32{id}
	}
	// Small data is initialized for several identities in parallel.
	if c.Network.Post.LabelsPerUnit*uint64(max(data.NumUnits, c.Network.Post.MinNumUnits)) < 1<<20 {
		out.Inits = max(1, runtime.GOMAXPROCS(0)/out.Threads)
	}
	return out
}

// hasOnlyWorker reports whether the node can have no other worker than the one in this process.
func (c *Config) hasOnlyWorker() bool {
	return c.Joined == nil && c.NATS.URL == "" && c.WorkerListener == ""
}

// workerName returns the name of this process's storage worker; empty is the name of the host. That of a node in one
// process survives a change of the host name.
func (c *Config) workerName() string { return cmp.Or(c.Settings.Smeshery.Name, c.exclusiveID()) }

// workerCredentials returns the directory with the certificate of this process's storage worker.
func (c *Config) workerCredentials() string {
	if c.Joined != nil {
		return c.DataDir
	}
	return filepath.Join(c.DataDir, workersDir)
}
