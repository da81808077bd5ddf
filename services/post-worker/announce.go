package postworker

import (
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// announceInterval is how often a disk is announced on which nothing changed.
const announceInterval = 5 * time.Minute

// watcher keeps the queue's knowledge of a disk current.
type watcher struct {
	*Service
	disk *disk
	log  *slog.Logger
	scan *scan
	// scannedAt is when the scan ended. took is the shorter of the last two scans: one that compares new labels with
	// their metadata takes long only once.
	scannedAt  time.Time
	took, last time.Duration
	// announced is what the queue has received; due is when it is repeated.
	announced contract.AnnounceRequest
	due       time.Time
	// mounted is set once a disk was seen here.
	mounted bool
	logged  map[string]bool
}

// watch scans a disk and announces it until ctx ends: disks are mounted, unmounted and repaired while the worker runs.
func (s *Service) watch(ctx context.Context, d *disk, lanes []*lane) {
	w := &watcher{Service: s, disk: d, log: s.deps.Log.With("dir", d.Path)}
	for failures, pause := 0, time.Duration(0); ; {
		requests := w.await(ctx, time.After(pause))
		offered := d.offered()
		err := w.update(ctx, len(requests) > 0)
		if ctx.Err() != nil {
			return
		}
		for _, done := range requests {
			close(done)
		}
		if d.offered() != offered {
			for _, l := range lanes {
				l.notify()
			}
		}
		if err == nil {
			failures = 0
			pause = s.cfg.Scan
			continue
		}
		failures++
		w.log.Warn("announcing PoST data failed; retrying", "err", err)
		_ = requestBackoff.Sleep(ctx, failures)
		pause = 0
	}
}

// await waits for the timer or for requests for a scan. One scan serves all that are waiting.
func (w *watcher) await(ctx context.Context, timer <-chan time.Time) (requests []chan struct{}) {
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
// of its time. At other times they may take a 20th, so that changes are noticed within 30 intervals.
func scanPause(interval, took time.Duration, proving bool) time.Duration {
	if proving {
		return max(30*interval, 200*took)
	}
	return max(min(30*interval, 200*took), 20*took)
}

// update scans the disk if that is due or requested, and announces what has changed.
func (w *watcher) update(ctx context.Context, requested bool) error {
	pause := scanPause(w.cfg.Scan, w.took, w.running.proving(w.disk))
	if w.announced.Status.Error != "" { // it is used again as soon as possible
		pause = 20 * w.took
	}
	fresh := requested || w.scan == nil || time.Since(w.scannedAt) >= pause
	if fresh {
		w.rescan(ctx)
	}
	if requested {
		w.due = time.Time{}
	}
	reply, err := w.announce(ctx, fresh)
	if err == nil && reply != nil && w.isNew(reply) {
		createErr := w.disk.call(ctx, func() error { return createSecret(w.disk.Path) })
		if createErr != nil && w.disk.unwritable == nil {
			w.log.Error("new disk cannot be written", "err", createErr)
		}
		w.disk.unwritable = createErr
		w.rescan(ctx)
		w.due = time.Time{} // the reply is needed also if nothing has changed
		reply, err = w.announce(ctx, true)
	}
	if err == nil && reply != nil {
		w.accept(ctx, reply)
	}
	if err == nil || errors.Is(err, bus.BadRequest) { // a disk that is refused must not block the others
		w.disk.markKnown()
	}
	return err
}

func (w *watcher) rescan(ctx context.Context) {
	began := time.Now()
	w.scan = w.disk.scan(ctx)
	w.scannedAt = time.Now()
	took := w.scannedAt.Sub(began)
	w.took, w.last = min(took, w.last), took
}

// isNew reports whether a directory without a secret is a new disk, and not the mount point of one that is missing.
func (w *watcher) isNew(reply *contract.AnnounceReply) bool {
	return w.scan.blank && (len(w.announced.Data) > 0 || reply.Lost == 0 && (w.disk.Create || !w.mounted))
}

// announce sends the last scan, unless the queue knows it: then the reply is nil.
func (w *watcher) announce(ctx context.Context, fresh bool) (*contract.AnnounceReply, error) {
	if ctx.Err() != nil { // the scan is not complete
		return nil, context.Cause(ctx)
	}
	w.disk.announcing.Lock()
	defer w.disk.announcing.Unlock()
	r := w.disk.request(w.scan)
	r.Worker = w.worker
	if !fresh && len(r.Pending) > 0 || time.Now().Before(w.due) && similar(r, w.announced) {
		return nil, nil
	}
	w.due = time.Time{}
	reply, err := bus.Request(ctx, w.deps.Bus, contract.AnnouncePostData(), r)
	if err != nil {
		return nil, err
	}
	if !reply.Repeat {
		w.due = time.Now().Add(announceInterval)
	}
	w.count(&w.announced, -1)
	w.count(&r, 1)
	w.announced = r
	return &reply, nil
}

// similar reports whether announcements differ at most by a thousandth of the disk in its free space.
func similar(a, b contract.AnnounceRequest) bool {
	near := func(x, y uint64) bool { return max(x, y)-min(x, y) <= a.Status.Size/1000 }
	if near(a.Status.Free, b.Status.Free) && near(a.Status.Room, b.Status.Room) {
		a.Status.Size = b.Status.Size
		a.Status.Free = b.Status.Free
		a.Status.Room = b.Status.Room
	}
	return reflect.DeepEqual(a, b)
}

func (w *watcher) count(r *contract.AnnounceRequest, sign float64) {
	for i := range r.Data {
		state := "partial"
		if r.Data[i].Complete {
			state = "complete"
		}
		w.metrics.spaces.WithLabelValues(state).Add(sign)
	}
}

// accept offers the announced disk for tasks, and logs what is new about it.
func (w *watcher) accept(ctx context.Context, reply *contract.AnnounceReply) {
	r := &w.announced
	d := w.disk
	if r.Disk != "" && r.Status.Error == "" && r.Disk != d.offered() {
		if err := d.rememberMount(ctx); err != nil {
			w.log.Warn("storing the mount point of the disk failed", "err", err)
		}
	}
	d.mu.Lock()
	d.secret = r.Disk
	if r.Status.Error != "" {
		d.secret = ""
	}
	d.mu.Unlock()
	w.mounted = w.mounted || r.Disk != ""
	w.logChanges(reply)
}

func (d *disk) markKnown() {
	select {
	case <-d.known:
	default:
		close(d.known)
	}
}

// logChanges logs each finding once, as long as it lasts.
func (w *watcher) logChanges(reply *contract.AnnounceReply) {
	r := &w.announced
	before := w.logged
	w.logged = make(map[string]bool)
	once := func(key string) bool {
		w.logged[key] = true
		return !before[key]
	}
	switch s := &r.Status; {
	case s.Error != "":
		if once(s.Error) {
			w.log.Error("disk is not available", "identities", max(len(r.Damaged), int(reply.Lost)), "err", s.Error)
		}
		return
	case once(r.Disk):
		w.log.Info("disk is available", "disk", contract.DiskName(r.Disk), "identities", len(r.Data),
			"read_only", s.ReadOnly)
	}
	if text := r.Status.Warning; text != "" && once(text) {
		w.log.Warn("search for PoST data is incomplete", "err", text)
	}
	for _, d := range r.Damaged {
		switch {
		case w.running.has(func(j *job) bool { return j.task.Node == d.Node }), !once(d.Reason):
		case slices.ContainsFunc(r.Data, func(data contract.PostData) bool { return data.Node == d.Node }):
			// An initialization resumes. Only the queue knows whether the data was complete before, and logs that.
			w.log.Info("PoST data is incomplete", "smesher", d.Node, "reason", d.Reason)
		default:
			w.log.Warn("PoST data cannot be used", "smesher", d.Node, "err", d.Reason)
		}
	}
	for _, id := range reply.Elsewhere {
		if once(id.String()) {
			w.log.Warn("PoST data not used: another disk has the identity's data", "smesher", id)
		}
	}
}
