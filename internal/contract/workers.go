package contract

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"
	"time"
)

// The roles in the certificates of workers. The command of each is "smeshery run ROLE-worker".
const (
	StorageRole = "storage"
	GPURole     = "gpu"
	K2PowRole   = "k2pow"
)

// OwnRole is the role of the worker in a node's process. No certificate has it.
const OwnRole = "own"

// WorkerRoles returns the roles of certificates.
func WorkerRoles() []string { return []string{StorageRole, GPURole, K2PowRole} }

// WorkerReportInterval is how often a post-worker reports to the queue, unless it is quiet.
const WorkerReportInterval = 5 * time.Second

// WorkerTimeout is the time without a report or a heartbeat after which a post-worker or a post-service is lost: for
// its tasks, for decisions about its disks, and in the status. It allows for one lost report.
const WorkerTimeout = 2*WorkerReportInterval + 2*time.Second

// A connection between a worker and the node is pinged after WorkerPingInterval of silence, and is closed unless the
// reply arrives within WorkerPingTimeout. Together they are less than WorkerTimeout.
const (
	WorkerPingInterval = 3 * time.Second
	WorkerPingTimeout  = 5 * time.Second
)

// DiskRequested notifies the replicas of activation that an operator has a request for a worker, best-effort.
func DiskRequested() Topic[None] { return Work("disks") }

// Worker is the authenticated process that calls the task queue. For a worker on another machine, only Secret comes
// from the worker, and the rest from its certificate.
type Worker struct {
	// Name stays the same at a restart. The places of the worker's disks begin with it.
	Name string
	Role string
	// Key is the fingerprint of the key in its certificate; empty if it has none.
	Key string
	// Secret is random, and new for each start.
	Secret string
}

// Process returns the public name of the process. Another process cannot have it without the secret.
func (w Worker) Process() string { return w.Name + "-" + fingerprint(w.Secret) }

// HasDisks reports whether the worker's role allows it to have disks.
func (w Worker) HasDisks() bool { return w.Role == StorageRole || w.Role == OwnRole }

// MayTake reports whether the worker's role allows it tasks of a kind. A storage worker gets no proofs of work, because
// it could take those of all servers and solve none.
func (w Worker) MayTake(kind TaskKind) bool {
	if kind.OnDisk() {
		return w.HasDisks()
	}
	return w.Role == K2PowRole || w.Role == OwnRole
}

// DiskName returns the public name of the disk for which the worker has sent a secret. A surrogate names a disk of
// this worker, whichever worker it was computed for.
func (w Worker) DiskName(secret string) string {
	if place, isSurrogate := strings.CutPrefix(secret, surrogatePrefix); isSurrogate {
		_, disk, _ := strings.Cut(place, ":")
		secret = surrogate(w.Name, disk)
	}
	return DiskName(secret)
}

// DiskName returns the public name of the disk with a secret; empty for none.
func DiskName(secret string) string {
	if secret == "" {
		return ""
	}
	return fingerprint(secret)
}

const surrogatePrefix = "surrogate:"

// Surrogate returns what takes the place of a secret for a disk that cannot store one. It follows from the place alone,
// so the disk keeps its name when its worker loses all state. Anybody can compute it; see Worker.DiskName.
func (p Place) Surrogate() string { return surrogate(p.Worker, fingerprint(p.Disk)) }

func surrogate(worker, disk string) string { return surrogatePrefix + fingerprint(worker) + ":" + disk }

// fingerprint has 100 bits: no worker can find a second secret for it, and it fits into a table.
func fingerprint(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:20])
}
