package postworker

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// announceInterval is how often a disk is announced on which nothing changed.
const announceInterval = 5 * time.Minute

// announcement is what the queue knows of the disk. The lock orders announcements and ends of tasks
// that change data, so that an outdated scan is not announced after a result.
type announcement struct {
	sync.Mutex
	last    contract.AnnounceRequest
	at      time.Time
	trouble string // as logged last
	// unavailable is for the worker's report.
	unavailable atomic.Pointer[[]string]
}

// announce scans the disk, and reports to the queue what data is on it, if that changed or force is set. Inspections
// run in the group.
func (s *Service) announce(ctx context.Context, group *actor.Group, force bool) error {
	err := s.disk.scan(ctx, group, &s.params)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	s.announced.Lock()
	defer s.announced.Unlock()
	r := contract.AnnounceRequest{Worker: s.worker, Place: s.cfg.Place + ":" + s.disk.dir}
	if s.cfg.Volume != "" {
		r.Place = contract.VolumePlace + s.cfg.Volume
	}
	hung := s.disk.collect(&r)
	known := time.Since(s.announced.at) < announceInterval && reflect.DeepEqual(r, s.announced.last)
	if !force && known && s.troubleOf(&r, err) == s.announced.trouble {
		return nil
	}
	s.count(&r)
	reply, callErr := bus.Request(ctx, s.deps.Bus, contract.AnnouncePostData(), r)
	if callErr != nil {
		s.announced.at = time.Time{}
		return errors.Join(callErr, err)
	}
	s.announced.last, s.announced.at = r, time.Now()
	if err == nil && r.Disk == "" && (reply.Lost == 0 || len(r.Data) > 0) {
		if err = s.disk.create(ctx); err == nil {
			r.Disk = s.disk.lastSecret()
			if reply, callErr = bus.Request(ctx, s.deps.Bus, contract.AnnouncePostData(), r); callErr != nil {
				s.announced.at = time.Time{}
				return callErr
			}
			s.announced.last = r
		}
	}
	s.logDisk(&r, &reply, err)
	s.logData(&r, &reply)
	s.setUnavailable(append(hung, s.announced.trouble))
	if reply.Repeat {
		s.announced.at = time.Time{}
	}
	return nil
}

func (s *Service) count(r *contract.AnnounceRequest) {
	complete := 0
	for i := range r.Data {
		if r.Data[i].Complete {
			complete++
		}
	}
	s.metrics.spaces.WithLabelValues("complete").Set(float64(complete))
	s.metrics.spaces.WithLabelValues("partial").Set(float64(len(r.Data) - complete))
}

// troubleOf returns why the data directory cannot be used; empty if it can.
func (s *Service) troubleOf(r *contract.AnnounceRequest, err error) string {
	if err == nil && r.Disk == "" {
		err = errors.New("no disk is mounted")
	}
	if err == nil {
		return ""
	}
	return reason(flawAt(s.disk.dir, err))
}

func (s *Service) setUnavailable(texts []string) {
	slices.Sort(texts)
	texts = slices.DeleteFunc(slices.Compact(texts), func(text string) bool { return text == "" })
	s.announced.unavailable.Store(new(texts[:min(len(texts), contract.MaxUnavailable)]))
}

// logDisk logs problems of the data directory, each once.
func (s *Service) logDisk(r *contract.AnnounceRequest, reply *contract.AnnounceReply, err error) {
	trouble := s.troubleOf(r, err)
	switch {
	case trouble == s.announced.trouble:
	case trouble == "":
		s.deps.Log.Info("data directory is available again", "dir", s.disk.dir, "disk", contract.DiskName(r.Disk))
	case errors.Is(err, diskwatch.ErrHung):
		s.deps.Log.Error("data directory is not available; repair its disk", "dir", s.disk.dir, "err", trouble)
	default:
		s.deps.Log.Error("data directory is not available; mount its disk, or write a random UUID to the "+
			"file \"disk\" to use it as a new disk",
			"dir", s.disk.dir, "identities", reply.Lost, "err", trouble)
	}
	s.announced.trouble = trouble
}

func (s *Service) logData(r *contract.AnnounceRequest, reply *contract.AnnounceReply) {
	for _, d := range r.Damaged {
		switch {
		case s.running.on(d.Node): // it is in progress
		case slices.ContainsFunc(r.Data, func(data contract.PostData) bool { return data.Node == d.Node }):
			// An initialization resumes. Only the queue knows whether the data was complete before, and logs that.
			s.deps.Log.Info("PoST data is incomplete", "smesher", d.Node, "reason", d.Reason)
		default:
			s.deps.Log.Warn("PoST data cannot be used", "smesher", d.Node, "err", d.Reason)
		}
	}
	for _, id := range reply.Elsewhere {
		s.deps.Log.Warn("PoST data not used: another disk has the identity's data", "smesher", id, "dir", s.disk.dir)
	}
}

// on reports whether a task of the identity is running.
func (r *running) on(id wire.NodeID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, j := range r.tasks {
		if j.task.Node == id {
			return true
		}
	}
	return false
}

// announceFirst announces the disk until the queue replies.
func (s *Service) announceFirst(ctx context.Context, group *actor.Group) {
	for failures := 1; ; failures++ {
		err := s.announce(ctx, group, true)
		if err == nil || ctx.Err() != nil {
			return
		}
		s.deps.Log.Warn("announcing PoST data failed; retrying", "err", err)
		_ = requestBackoff.Sleep(ctx, failures)
	}
}

// watch scans the disk regularly: disks are mounted, unmounted and repaired while the worker runs.
// Scans use about a twentieth of the time at most, except while a disk is slow or unavailable. One long scan alone,
// such as one that compares new labels with their metadata, does not delay the next.
func (s *Service) watch(ctx context.Context, group *actor.Group) {
	next := time.NewTimer(s.cfg.Scan)
	defer next.Stop()
	for took := time.Duration(0); ; {
		var requested chan struct{}
		select {
		case <-ctx.Done():
			return
		case <-next.C:
		case requested = <-s.rescans:
		}
		began := time.Now()
		if err := s.announce(ctx, group, requested != nil); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("announcing PoST data failed; retrying", "err", err)
		}
		if requested != nil {
			close(requested)
		}
		pause, before := s.cfg.Scan, took
		took = time.Since(began)
		if a := &s.announced; len(a.last.Pending) == 0 && a.trouble == "" && !a.at.IsZero() {
			pause = max(pause, 20*min(took, before))
		}
		next.Reset(pause)
	}
}

// rescan returns when the queue knows the present state of the disk, or ctx ends.
func (s *Service) rescan(ctx context.Context) {
	done := make(chan struct{})
	select {
	case s.rescans <- done:
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-ctx.Done():
	}
}
