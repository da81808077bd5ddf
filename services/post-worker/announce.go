package postworker

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
)

// announceInterval is how often a disk is announced on which nothing changed.
const announceInterval = 5 * time.Minute

// watcher keeps the queue's knowledge of a disk current.
type watcher struct {
	*Service
	disk *disk
	log  *slog.Logger
	scan *scan
	// scannedAt is when the scan ended.
	scannedAt time.Time
	// scanCost is the duration of the shorter of the last two scans: a scan that compares new labels with their
	// metadata takes long only once.
	scanCost, lastScanTook time.Duration
	// announced is what the queue has received; repeatAt is when it is repeated.
	announced contract.AnnounceRequest
	repeatAt  time.Time
	// everMounted is set once a disk was seen here.
	everMounted bool
	logged      map[string]bool
}

// watch scans a disk and announces it until ctx ends: disks are mounted, unmounted and repaired while the worker runs.
func (s *Service) watch(ctx context.Context, d *disk) {
	w := &watcher{Service: s, disk: d, log: s.deps.Log.With("dir", d.Path)}
	defer func() { w.addToMetrics(&w.announced, subtract) }() // the disk may have been unmounted
	failures := 0
	var pause time.Duration
	for {
		scanRequests := w.awaitScanRequests(ctx, time.After(pause))
		secretBefore := d.offeredSecret()
		err := w.update(ctx, len(scanRequests) > 0)
		if ctx.Err() != nil {
			return
		}
		for _, done := range scanRequests {
			close(done)
		}
		if d.offeredSecret() != secretBefore { // the queue may have tasks for the disk that is now there
			s.wakeLanesOf(contract.TaskKinds())
		}
		w.noteRefusal(err)
		failure := err
		if isReportedElsewhere := errors.Is(err, bus.Conflict) || isRefusal(err); isReportedElsewhere {
			failure = nil
		}
		// The name has the disk, so that the success of another one does not end the failure.
		operation := "announcing the PoST data of " + w.disk.at.String()
		health.Of(w.log).Until(ctx).Attempt(health.WorkFailing, operation, failure)
		if err == nil {
			failures = 0
			pause = actor.OnBeat(time.Now(), s.cfg.Scan)
			continue
		}
		failures++
		if failure != nil {
			w.log.Warn("announcing PoST data failed; retrying", "err", err)
		}
		_ = requestBackoff.Sleep(ctx, failures)
		pause = 0
	}
}

// noteRefusal stores for the worker's report whether the queue has refused the disk, and logs that once.
func (w *watcher) noteRefusal(err error) {
	var refusal string
	if failure, ok := errors.AsType[*bus.Error](err); ok && failure.Code == bus.Conflict {
		refusal = truncate(failure.Text, contract.MaxReason)
	}
	w.disk.mu.Lock()
	defer w.disk.mu.Unlock()
	if refusal != "" && refusal != w.disk.refusal {
		w.log.Error("the node refuses the disk", "err", refusal)
	}
	w.disk.refusal = refusal
}

// awaitScanRequests waits for the timer or for requests for a scan. One scan serves all that are waiting.
func (w *watcher) awaitScanRequests(ctx context.Context, timer <-chan time.Time) (requests []chan struct{}) {
	select {
	case <-ctx.Done():
	case <-timer:
	case done := <-w.disk.rescans:
		requests = append(requests, done)
	}
	for {
		select {
		case done := <-w.disk.rescans:
			requests = append(requests, done)
		default:
			return requests
		}
	}
}

// scanPause returns the time between scans of an available disk. While the disk has proofs, scans take at most a 200th
// of its time. At other times the scans of all disks together take that much, but a disk may spend a 20th of its time,
// so that changes are noticed within 30 intervals.
func scanPause(interval, took time.Duration, disks int, proving bool) time.Duration {
	if proving {
		return max(30*interval, 200*took)
	}
	return max(min(30*interval, 200*took*time.Duration(disks)), 20*took)
}

// update scans the disk if that is due or requested, and announces what has changed.
func (w *watcher) update(ctx context.Context, requested bool) error {
	mustScan := requested || w.isScanDue()
	if mustScan {
		w.rescan(ctx)
	}
	if requested {
		w.repeatAt = time.Time{} // announce even if nothing has changed
	}
	reply, err := w.announce(ctx, mustScan)
	if reply != nil && w.isNewDisk(reply) {
		reply, err = w.setUpNewDisk(ctx)
	}
	if reply != nil && w.scan.partial {
		w.disk.expectCopies(reply.Known)
		reply, err = w.announceAgain(ctx)
	}
	if reply != nil {
		w.offerDisk(ctx, reply)
	}
	if err == nil || errors.Is(err, bus.BadRequest) { // a disk that is refused must not block the others
		w.disk.markKnown()
	}
	return err
}

func (w *watcher) isScanDue() bool {
	if w.scan == nil {
		return true
	}
	pause := scanPause(w.cfg.Scan, w.scanCost, len(w.disks.list()), w.running.isProving(w.disk))
	// An unavailable disk should be used again as soon as possible, but one with other files should be left in peace.
	if w.announced.Status.Error != "" && w.scan.doubt == "" {
		pause = 20 * w.scanCost
	}
	return time.Since(w.scannedAt) >= pause
}

// setUpNewDisk writes a secret to the disk, and scans and announces it again.
func (w *watcher) setUpNewDisk(ctx context.Context) (*contract.AnnounceReply, error) {
	err := w.disk.writeSecret(ctx)
	if err != nil && w.disk.secretWriteErr == nil {
		w.log.Error("new disk cannot be written", "err", err)
	}
	w.disk.secretWriteErr = err
	return w.announceAgain(ctx)
}

func (w *watcher) announceAgain(ctx context.Context) (*contract.AnnounceReply, error) {
	w.rescan(ctx)
	w.repeatAt = time.Time{} // the reply is needed even if nothing has changed
	const justScanned = true
	return w.announce(ctx, justScanned)
}

func (w *watcher) rescan(ctx context.Context) {
	began := time.Now()
	w.scan = w.disk.scan(ctx)
	w.scannedAt = time.Now()
	took := w.scannedAt.Sub(began)
	w.scanCost = min(took, w.lastScanTook)
	w.lastScanTook = took
}

// isNewDisk reports whether a directory without a secret is a new disk, and not the mount point of a missing disk.
func (w *watcher) isNewDisk(reply *contract.AnnounceReply) bool {
	switch {
	case !w.scan.blank:
		return false
	case w.disk.beingAdded.Load(), len(summarize(w.announced.Copies).readable) > 0:
		return true
	case reply.Lost > 0: // the queue misses data that was here
		return false
	}
	return w.disk.Create || w.disk.isDiscovered() || !w.everMounted
}

// announce sends the last scan to the queue. If there is nothing new to send, the reply is nil.
func (w *watcher) announce(ctx context.Context, justScanned bool) (*contract.AnnounceReply, error) {
	if ctx.Err() != nil { // the scan is not complete
		return nil, context.Cause(ctx)
	}
	if !justScanned && w.isAnnouncementCurrent() {
		return nil, nil
	}
	w.disk.announcing.Lock()
	defer w.disk.announcing.Unlock()
	request := w.disk.announcementOf(w.scan)
	scanIsOutdated := !justScanned && len(request.Pending) > 0 // a task has changed data since the scan
	queueKnowsIt := time.Now().Before(w.repeatAt) && similar(request, w.announced)
	if scanIsOutdated || queueKnowsIt {
		return nil, nil
	}
	w.repeatAt = time.Time{}
	reply, err := w.deps.Queue.Announce(ctx, w.worker, request)
	if err != nil {
		return nil, err
	}
	if !reply.Repeat {
		w.repeatAt = time.Now().Add(announceInterval)
	}
	w.addToMetrics(&w.announced, subtract)
	w.addToMetrics(&request, add)
	w.announced = request
	return &reply, nil
}

// isAnnouncementCurrent reports whether only another scan could change the announcement.
func (w *watcher) isAnnouncementCurrent() bool {
	return time.Now().Before(w.repeatAt) && len(w.announced.Pending) == 0 &&
		!isLaterRead(w.disk.usage.lastRead.Load(), w.announced.Status.LastRead)
}

// isLaterRead reports whether the last read of a disk is worth an announcement. The arguments are Unix times.
func isLaterRead(last, announced uint64) bool {
	return last >= announced+uint64(announceInterval.Seconds())
}

// similar reports whether announcements differ at most by a thousandth of the disk in its free space, and by less
// than announceInterval in its last read.
func similar(a, b contract.AnnounceRequest) bool {
	if !isLaterRead(a.Status.LastRead, b.Status.LastRead) {
		a.Status.LastRead = b.Status.LastRead
	}
	near := func(x, y uint64) bool { return max(x, y)-min(x, y) <= a.Status.Size/1000 }
	if near(a.Status.Free, b.Status.Free) && near(a.Status.FreeForData, b.Status.FreeForData) {
		a.Status.Size = b.Status.Size
		a.Status.Free = b.Status.Free
		a.Status.FreeForData = b.Status.FreeForData
	}
	return reflect.DeepEqual(a, b)
}

// The signs for addToMetrics.
const subtract, add = -1, 1

func (w *watcher) addToMetrics(r *contract.AnnounceRequest, sign float64) {
	for _, data := range summarize(r.Copies).readable {
		state := "partial"
		if data.Complete {
			state = "complete"
		}
		w.metrics.spaces.WithLabelValues(state).Add(sign)
	}
}

// offerDisk offers the announced disk for tasks, and logs what is new about it.
func (w *watcher) offerDisk(ctx context.Context, reply *contract.AnnounceReply) {
	announced := &w.announced
	d := w.disk
	available := announced.Disk != "" && announced.Status.Error == ""
	if available && announced.Disk != d.offeredSecret() {
		if err := d.rememberMount(ctx); err != nil {
			w.log.Warn("storing the mount point of the disk failed", "err", err)
		}
	}
	d.mu.Lock()
	d.secret = announced.Disk
	if announced.Status.Error != "" {
		d.secret = ""
	}
	d.mu.Unlock()
	w.everMounted = w.everMounted || announced.Disk != ""
	w.logChanges(reply)
}

func (d *disk) markKnown() {
	select {
	case <-d.firstAnnounced:
	default:
		close(d.firstAnnounced)
	}
}

// logChanges logs each finding once, as long as it lasts.
func (w *watcher) logChanges(reply *contract.AnnounceReply) {
	r := &w.announced
	summary := summarize(r.Copies)
	before := w.logged
	w.logged = make(map[string]bool)
	isNew := func(key string) bool {
		w.logged[key] = true
		return !before[key]
	}
	if failure := r.Status.Error; failure != "" {
		if isNew(failure) {
			w.log.Error("disk is not available", "identities", max(len(summary.damaged), int(reply.Lost)),
				"err", failure)
		}
		return
	}
	if isNew(r.Disk) {
		w.log.Info("disk is available", "disk", contract.DiskName(r.Disk), "identities", len(summary.readable),
			"read_only", r.Status.ReadOnly)
	}
	if text := r.Status.Warning; text != "" && isNew(text) {
		w.log.Warn("search for PoST data is incomplete", "err", text)
	}
	for _, damaged := range summary.damaged {
		switch {
		case w.running.has(func(j *job) bool { return j.task.Node == damaged.node }): // a task may be changing the data
		case !isNew(damaged.reason):
		case slices.ContainsFunc(summary.readable, func(d contract.PostData) bool { return d.Node == damaged.node }):
			// An initialization resumes. Only the queue knows whether the data was complete before, and logs that.
			w.log.Info("PoST data is incomplete", "smesher", damaged.node, "reason", damaged.reason)
		default:
			w.log.Warn("PoST data cannot be used", "smesher", damaged.node, "err", damaged.reason)
		}
	}
	for _, id := range reply.Elsewhere {
		if isNew(id.String()) {
			w.log.Warn("PoST data not used: another disk has the identity's data", "smesher", id)
		}
	}
}
