package backups

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

const (
	requestBurst = 5
	// requestTimeout is shorter than the gateway's timeout, so that the user learns what has hung.
	requestTimeout = 4 * time.Minute
)

// Create handles contract.CreateBackup. It writes the same backup as the schedule does.
func (w *Writer) Create(ctx context.Context, _ contract.None) (none contract.WrittenBackup, _ error) {
	if w.cfg.Destination == "" {
		return none, bus.Errorf(bus.Conflict, "the node has no backup destination; set --backup-destination and "+
			"--backup-recipients, or the chart's backup value (docs/operations/backups.md)")
	}
	if !w.requests.Allow() {
		return none, bus.Errorf(bus.Conflict, "too many backups were requested; try again in %v", pollInterval)
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	always := func(revision) bool { return true }
	written, err := w.backUpIf(ctx, always)
	address := backup.Address(w.cfg.Destination, written.file)
	switch {
	case err != nil:
		return none, bus.Errorf(bus.Conflict, "backup failed: %s", sanitize(err.Error()))
	case written.file == "":
		return none, bus.Errorf(bus.Conflict, "the node has no keys to back up")
	case written.failure != "":
		return none, bus.Errorf(bus.Conflict, "%s was written, but %s", address, written.failure)
	}
	return contract.WrittenBackup{Address: address, Keys: uint32(len(written.identities))}, nil
}
