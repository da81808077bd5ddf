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

// WorkerRoles returns all roles.
func WorkerRoles() []string { return []string{StorageRole, GPURole, K2PowRole} }

// WorkerReportInterval is how often a post-worker sends its WorkerReport.
const WorkerReportInterval = 5 * time.Second

// WorkerTimeout is the time without a report or a heartbeat after which a post-worker or a post-service is lost: for
// its tasks, for decisions about its disks, and in the status. It allows for one lost report.
const WorkerTimeout = 2*WorkerReportInterval + 2*time.Second

// ReportWorker replaces a worker's report. A repeat is harmless.
func ReportWorker() Endpoint[ReportRequest, ReportReply] {
	return taskEndpoint[ReportRequest, ReportReply]("report")
}

// DiskRequested notifies workers that a reply to ReportWorker may have a request for them, best-effort.
func DiskRequested() Topic[None] { return Work("disks") }

// Name returns the public name of a worker. Another worker cannot have it without the secret.
func (w Worker) Name() string { return w.Label + "-" + fingerprint(w.Secret) }

// DiskName returns the public name of the disk with a secret; empty for none.
func DiskName(secret string) string {
	if secret == "" {
		return ""
	}
	return fingerprint(secret)
}

const surrogatePrefix = "surrogate:"

// Surrogate returns what takes the place of a secret for a disk that cannot store one. It follows from the place alone,
// so the disk keeps its name when its worker loses all state. Anybody can compute it; see SecretSentBy.
func (p Place) Surrogate() string { return surrogate(p.Worker, fingerprint(p.Disk)) }

func surrogate(worker, disk string) string { return surrogatePrefix + fingerprint(worker) + ":" + disk }

// SecretSentBy returns what the secret of a disk means in a request of a worker. A surrogate then names a disk of that
// worker, whichever worker it was computed for.
func SecretSentBy(worker, secret string) string {
	place, isSurrogate := strings.CutPrefix(secret, surrogatePrefix)
	if !isSurrogate {
		return secret
	}
	_, disk, _ := strings.Cut(place, ":")
	return surrogate(worker, disk)
}

// fingerprint has 100 bits: no worker can find a second secret for it, and it fits into a table.
func fingerprint(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:20])
}
