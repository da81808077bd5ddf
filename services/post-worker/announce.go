package postworker

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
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
}

// announce reports to the queue what data is on the disk, if it changed or force is set.
func (s *Service) announce(ctx context.Context, force bool) error {
	if s.disk == nil {
		return nil
	}
	s.announced.Lock()
	defer s.announced.Unlock()
	r := contract.AnnounceRequest{Worker: s.worker, Place: s.cfg.Place + ":" + s.disk.dir}
	if s.cfg.Volume != "" {
		r.Place = contract.VolumePlace + s.cfg.Volume
	}
	var err error
	if r.Disk, err = s.disk.readSecret(); err == nil {
		r.Data, r.Damaged, err = s.disk.scan(&s.params)
	}
	if err != nil {
		// Like an unmounted disk: nothing on it can be used.
		r.Disk, r.Data, r.Damaged = "", nil, nil
	}
	if !force && time.Since(s.announced.at) < announceInterval && reflect.DeepEqual(r, s.announced.last) {
		return nil
	}
	s.count(&r)
	reply, callErr := bus.Request(ctx, s.deps.Bus, contract.AnnouncePostData(), r)
	if callErr != nil {
		return errors.Join(callErr, err)
	}
	s.announced.last, s.announced.at = r, time.Now()
	if err == nil && r.Disk == "" && (reply.Lost == 0 || len(r.Data) > 0) {
		if err = s.disk.create(); err == nil {
			r.Disk = s.disk.lastSecret()
			if reply, callErr = bus.Request(ctx, s.deps.Bus, contract.AnnouncePostData(), r); callErr != nil {
				s.announced.at = time.Time{}
				return callErr
			}
			s.announced.last = r
		}
	}
	s.logDisk(&r, &reply, err)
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

// logDisk logs problems of the disk, each once.
func (s *Service) logDisk(r *contract.AnnounceRequest, reply *contract.AnnounceReply, err error) {
	trouble := ""
	switch {
	case err != nil:
		trouble = err.Error()
	case r.Disk == "":
		trouble = "no disk is mounted"
	}
	if trouble != s.announced.trouble {
		s.announced.trouble = trouble
		if trouble == "" {
			s.deps.Log.Info("data directory is available again", "dir", s.disk.dir, "disk", contract.DiskName(r.Disk))
		} else {
			s.deps.Log.Error("data directory is not available; mount its disk, or write a random UUID to the "+
				"file \"disk\" to use it as a new disk",
				"dir", s.disk.dir, "identities", reply.Lost, "err", trouble)
		}
	}
	for i := range r.Damaged {
		if s.running.on(r.Damaged[i].Node) {
			continue // it is in progress
		}
		s.deps.Log.Warn("PoST data cannot be used", "smesher", r.Damaged[i].Node, "err", r.Damaged[i].Reason)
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
func (s *Service) announceFirst(ctx context.Context) {
	for failures := 1; ; failures++ {
		err := s.announce(ctx, true)
		if err == nil || ctx.Err() != nil {
			return
		}
		s.deps.Log.Warn("announcing PoST data failed; retrying", "err", err)
		_ = requestBackoff.Sleep(ctx, failures)
	}
}

// watch scans the disk regularly: disks are mounted, unmounted and repaired while the worker runs.
// Scans use a twentieth of the time at most.
func (s *Service) watch(ctx context.Context) {
	for pause := s.cfg.Scan; s.disk != nil; {
		if actor.Sleep(ctx, pause) != nil {
			return
		}
		began := time.Now()
		if err := s.announce(ctx, false); err != nil && ctx.Err() == nil {
			s.deps.Log.Warn("announcing PoST data failed; retrying", "err", err)
		}
		pause = max(s.cfg.Scan, 20*time.Since(began))
	}
}
