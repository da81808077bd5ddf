package postworker

import (
	"context"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// diskSet has the disks that a worker uses now. The zero value is empty.
type diskSet struct {
	mu sync.Mutex
	// all is replaced, and never changed.
	all []*disk
}

func (s *diskSet) list() []*disk {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.all
}

// find returns the first disk that matches; nil if none does.
func (s *diskSet) find(matches func(*disk) bool) *disk {
	all := s.list()
	if i := slices.IndexFunc(all, matches); i >= 0 {
		return all[i]
	}
	return nil
}

func (s *diskSet) add(d *disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(slices.Clip(s.all), d)
}

func (s *diskSet) remove(d *disk) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(slices.Clone(s.all), func(other *disk) bool { return other == d })
}

// startWatching runs the goroutines of a disk until ctx ends, or until d.watching is stopped. The work
// waits for them, and gets their panic.
func (s *Service) startWatching(ctx context.Context, work *actor.Group, d *disk) {
	d.watching, ctx = actor.NewGroup(ctx)
	d.watching.Spawn(func() { (&prober{disk: d, jobs: s.running}).run(ctx, s.cfg.Scan) })
	d.watching.Spawn(func() { s.watch(ctx, d) })
	work.Spawn(d.watching.Join)
}
