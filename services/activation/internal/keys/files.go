package keys

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// scanInterval lets the status show a fault of the key files within a minute.
	scanInterval = 20 * time.Second
	// retiredTimeout keeps an outage of Postgres from delaying that.
	retiredTimeout = 5 * time.Second
	// maxNamed is how many files an error names.
	maxNamed = 5
)

// fileWatch is the state of the comparisons of the key directory with the keys in memory.
type fileWatch struct {
	// mu is held during a comparison, and while keys are saved.
	mu      sync.Mutex
	scanner keyfile.Scanner
	// retired are the identities without a file that were retired when Postgres last answered.
	retired       map[wire.NodeID]bool
	lost, invalid fileReport
}

// fileReport shows a kind of fault in a metric and as a problem, and logs it when it changes.
type fileReport struct {
	code   health.Code
	gauge  prometheus.Gauge
	logged string
}

func newFileWatch(dir string, registry prometheus.Registerer) *fileWatch {
	return &fileWatch{
		scanner: keyfile.Scanner{Dir: dir},
		lost: fileReport{code: health.KeyFileLost, gauge: metric.Gauge(registry, "smeshery_activation_key_files_lost",
			"Keys that this process has in memory but that are in no valid key file, excluding retired identities.")},
		invalid: fileReport{code: health.KeyFileInvalid, gauge: metric.Gauge(registry,
			"smeshery_activation_key_files_invalid",
			"Faults in the key directory that would prevent this process from starting.")},
	}
}

// update returns the error to log; nil if there are no faults, or if they are the same as before.
func (r *fileReport) update(log *slog.Logger, faults []string) error {
	r.gauge.Set(float64(len(faults)))
	text := strings.Join(faults[:min(len(faults), maxNamed)], "; ")
	if len(faults) > maxNamed {
		text += fmt.Sprintf("; and %d more", len(faults)-maxNamed)
	}
	err := errors.New(text)
	health.Of(log).Set(text != "", health.Finding{Code: r.code, Value: float64(len(faults)), Err: err})
	isNew := text != r.logged
	r.logged = text
	if !isNew || text == "" {
		return nil
	}
	return err
}

// runWatchingFiles reports what in the key directory would cost a key or stop the next start, until ctx ends. It
// repairs nothing: a key may have been removed in order to use it elsewhere, and a missing directory may be an
// encrypted volume that is not mounted.
func (h *Holder) runWatchingFiles(ctx context.Context) {
	if h.cfg.Identities == "" {
		return
	}
	for h.cfg.LeaseTimer().Sleep(ctx, scanInterval) == nil {
		h.files.mu.Lock()
		h.checkFiles(ctx)
		h.files.mu.Unlock()
	}
}

// checkFiles reports the faults of the key directory, and returns the keys that are only in memory, with their names.
// The caller holds h.files.mu.
func (h *Holder) checkFiles(ctx context.Context) (lost map[wire.NodeID]string) {
	h.mu.Lock()
	lost = maps.Clone(h.names) // before the scan, because a new key is added after its file
	h.mu.Unlock()
	stored, faults := h.files.scanner.Scan(time.Now())
	maps.DeleteFunc(lost, func(id wire.NodeID, _ string) bool { return stored[id] != "" })
	h.leaveOutRetired(ctx, lost)

	if err := h.files.lost.update(h.deps.Log, slices.Sorted(maps.Values(lost))); err != nil {
		h.deps.Log.Error("keys are only in memory", "dir", h.cfg.Identities, telemetry.KeyErr, err)
	}
	var texts []string
	for _, fault := range faults {
		texts = append(texts, fault.Error())
	}
	if err := h.files.invalid.update(h.deps.Log, texts); err != nil {
		h.deps.Log.Error("key directory is invalid", "dir", h.cfg.Identities, telemetry.KeyErr, err)
	}
	return lost
}

// leaveOutRetired removes the identities that have left this node, whose keys are meant to be deleted.
func (h *Holder) leaveOutRetired(ctx context.Context, lost map[wire.NodeID]string) {
	if len(lost) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, retiredTimeout)
	defer cancel()
	ids := slices.Collect(maps.Keys(lost))
	if retired, err := store.Set[wire.NodeID](ctx, h.deps.DB, statement("retired"), ids); err == nil {
		h.files.retired = retired
	}
	maps.DeleteFunc(lost, func(id wire.NodeID, _ string) bool { return h.files.retired[id] })
}

// saveKeys writes a file for each key that is only in memory. A key that cannot be saved does not stop the others.
func (h *Holder) saveKeys(ctx context.Context, _ contract.None) (none contract.None, _ error) {
	h.files.mu.Lock()
	defer h.files.mu.Unlock()
	var failure error
	for id, name := range h.checkFiles(ctx) {
		saved, err := keyfile.Rescue(h.cfg.Identities, keyfile.Identity{Name: name, Key: h.guard.Key(id)}, time.Now())
		if err != nil {
			failure = bus.Errorf(bus.Conflict, "%v; fix that without restarting, and try again", err)
			continue
		}
		h.deps.Log.Info("key saved from memory", "smesher", id.String(), "file", saved)
	}
	h.checkFiles(ctx)
	return none, failure
}
