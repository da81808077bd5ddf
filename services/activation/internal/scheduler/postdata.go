package scheduler

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
)

// minFileSize is the least size of label files in bytes (spec 02 §4.2).
const minFileSize = 1024

// checkData rejects options for PoST data that the network does not allow, or that no task can
// carry.
func (s *Scheduler) checkData(o *contract.DataOptions) error {
	p := &s.cfg.Network.Post
	unitsInRange := p.MinNumUnits <= o.Units && o.Units <= p.MaxNumUnits
	switch {
	case o.Units != 0 && !unitsInRange:
		return bus.Errorf(bus.BadRequest, "%d units, expected %d to %d", o.Units, p.MinNumUnits, p.MaxNumUnits)
	case o.Dir != "" && !filepath.IsAbs(o.Dir):
		return bus.Errorf(bus.BadRequest, "data directory %q is not an absolute path", o.Dir)
	case len(o.Dir) > contract.MaxDataDir:
		return bus.Errorf(bus.BadRequest, "data directory path has %d bytes, expected at most %d",
			len(o.Dir), contract.MaxDataDir)
	case o.MaxFileSize != 0 && o.MaxFileSize < minFileSize:
		return bus.Errorf(bus.BadRequest, "max file size is %d bytes, expected at least %d", o.MaxFileSize, minFileSize)
	}
	if roots := s.cfg.DataRoots; o.Dir != "" && len(roots) > 0 {
		if _, err := roots.Dir(o.Dir); err != nil {
			return bus.Errorf(bus.BadRequest, "data directory: %v", err)
		}
	}
	return nil
}

// cancelInits cancels initializations that started under other settings: they would initialize data that
// the identities' post-services have already.
func (s *Scheduler) cancelInits(ctx context.Context) error {
	local, err := settings.WithUnits(ctx, s.deps.DB)
	if err != nil {
		return err
	}
	remote := slices.DeleteFunc(s.deps.Keys.All(), func(id wire.NodeID) bool {
		return local[id] || s.cfg.InitKeys.Match(s.deps.Keys.Name(id))
	})
	return s.tasks.CancelInit(ctx, remote...)
}

func (s *Scheduler) requestData(ctx context.Context, r contract.DataRequest) (contract.None, error) {
	if r.Check != nil {
		return contract.None{}, s.tasks.CheckData(ctx, r.Node, r.Check)
	}
	err := s.tasks.Reinitialize(ctx, r.Node)
	if errors.Is(err, storage.ErrComplete) || errors.Is(err, storage.ErrCommitment) {
		err = bus.Errorf(bus.Conflict, "%v", err)
	}
	return contract.None{}, err
}

func (s *Scheduler) deleteData(ctx context.Context, id wire.NodeID) error {
	switch {
	case s.isSmeshing():
		return bus.Errorf(bus.Conflict, "stop smeshing before deleting PoST data")
	case !s.deps.Keys.HasKey(id):
		return bus.Errorf(bus.BadRequest, "identity %s has no key on this node", id)
	}
	if err := s.provider.Delete(ctx, id); err != nil {
		return bus.Errorf(bus.Conflict, "delete PoST data: %v", err)
	}
	return nil
}
