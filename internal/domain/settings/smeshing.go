package settings

import (
	"time"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// Activation has the settings of the activation service that go-spacemesh does not have.
type Activation struct {
	// InitKeys are the key files of the identities whose PoST data post-workers initialize. Other identities wait for
	// their post-services.
	InitKeys keyfile.Patterns `mapstructure:"post-init-keys"`
	// CheckInterval is how often a sample of each identity's labels is checked; 0 is never.
	CheckInterval time.Duration `mapstructure:"post-check-interval"`
	// GPUWorkers are the hosts from which all storage workers get new labels.
	GPUWorkers []string `mapstructure:"gpu-workers"`
	// TransferSecret opens the keys that are imported into the running node. By default it is beside the key files.
	TransferSecret keyfile.TransferSecret `mapstructure:"key-transfer-secret-file"`
	Backup         `mapstructure:",squash"`
}

// Backup configures the backups of keys. Whoever chooses the recipients can read the keys, so no API changes them.
type Backup struct {
	// Destination is an address of package blobstore; empty is off.
	Destination string `mapstructure:"backup-destination"`
	// Recipients are public keys of age.
	Recipients []string      `mapstructure:"backup-recipients"`
	Interval   time.Duration `mapstructure:"backup-interval"`
}

// PoetClient configures requests to PoETs. Retries and TTLs are used as they are: 0 is none.
type PoetClient struct {
	InfoTTL      time.Duration `mapstructure:"info-cache-ttl"`
	PowParamsTTL time.Duration `mapstructure:"pow-params-cache-ttl"`
	RetryDelay   time.Duration `mapstructure:"retry-delay"`
	MaxRetries   int           `mapstructure:"retry-max"`
}

// CertifierClient configures the retries of requests to certifiers (spec 03 §15.1).
type CertifierClient struct {
	MaxRetries    int           `mapstructure:"max-retries"`
	MaxRetryDelay time.Duration `mapstructure:"max-retry-delay"`
	RetryDelay    time.Duration `mapstructure:"retry-delay"`
}

// Verifying configures the verification of the PoST proofs of ATXs.
type Verifying struct {
	SkipPosts  bool `mapstructure:"smeshing-opts-verifying-disable"`
	MinWorkers int  `mapstructure:"smeshing-opts-verifying-min-workers"`
	Workers    int  `mapstructure:"smeshing-opts-verifying-workers"`
}

// Proving configures the work on PoST data. With 0 nonces, the worker chooses them.
type Proving struct {
	Nonces      uint32 `mapstructure:"smeshing-opts-proving-nonces"`
	RandomXMode string `mapstructure:"smeshing-opts-proving-randomx-mode"`
	Threads     int    `mapstructure:"smeshing-opts-proving-threads"`
}

// RemoteWork names the machines that compute for a post-worker.
type RemoteWork struct {
	RemoteK2Pow string `mapstructure:"remote-k2pow"`
}

// ClusterPow is the value of remote-k2pow with which other post-workers solve proofs of work.
const ClusterPow = "cluster"

// Disk is a directory below which PoST data is searched and placed, usually a mount point.
type Disk struct {
	// Name is for people, and optional.
	Name, Path string
	// Create allows to create the directory, as for --post-dir. Otherwise a missing one is an unavailable disk.
	Create bool
}

// WorkerDiskRoot is the DiskRoot of a storage worker that was given no disks. A node has no such default, so that a
// test network cannot take the disks of a farm.
const WorkerDiskRoot = "/mnt/smeshery"

// Storage has what a storage worker allows for its disks.
type Storage struct {
	// DiskRoot is the directory below which each mounted file system is a disk; empty is none.
	DiskRoot string `mapstructure:"disk-root"`
	// AllowSystemDisk lets a directory become a new disk, although it may be on the disk of the system.
	AllowSystemDisk bool `mapstructure:"allow-system-disk"`
	// CopyListener is the address at which other workers copy labels; empty is off. CopyAddresses replace the addresses
	// of the machine's interfaces in what those workers are told.
	CopyListener  string   `mapstructure:"copy-listener"`
	CopyAddresses []string `mapstructure:"copy-addresses"`
}
