package postworker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// removeEntry forgets where an identity's data was. It removes the file with that path, or the default directory if it
// is empty.
func (d *disk) removeEntry(ctx context.Context, id wire.NodeID) error {
	d.mu.Lock()
	delete(d.located, id)
	d.mu.Unlock()
	entry := filepath.Join(d.Path, id.String())
	_, err := diskwatch.Run(ctx, entry, d.timeout, func(context.Context) (contract.None, error) {
		defer diskwatch.Call(entry)()
		return contract.None{}, os.Remove(entry)
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// remove deletes an identity's data, and no other files beside it. A repeat finds nothing to
// delete.
func (s *Service) remove(ctx context.Context, j *job) (protobuf.Message, error) {
	if err := s.checkWritable(ctx, j); err != nil {
		return nil, err
	}
	// An initialization does not hold the lock of the directory all the time, and a cancelled one ends late.
	isInitializing := func(other *job) bool { return other.is(contract.PostInit, j.task.Node) && !other.ended.Load() }
	if s.running.has(isInitializing) {
		err := fmt.Errorf("%w: it is being initialized", postdata.ErrLocked)
		return nil, &retryError{error: err, after: min(s.cfg.Retry, time.Second)}
	}
	dir, err := j.disk.dirOf(ctx, j.task.Node, j.task.Dir)
	if err != nil {
		return nil, fmt.Errorf("delete: %w", err)
	}
	return s.inDir(ctx, j, dir, s.removeIn)
}

// removeIn deletes the data in a directory, if its metadata names the task's identity. It deletes no more labels than
// the metadata describes, and so none if there is no metadata.
func (s *Service) removeIn(ctx context.Context, j *job, dir postdata.Dir) (protobuf.Message, error) {
	id := j.task.Node
	var data contract.PostData
	var deletable uint64 // in bytes
	switch m, err := postdata.LoadMetadata(dir); {
	case errors.Is(err, postdata.ErrMetadataMissing):
	case err != nil:
		return nil, fmt.Errorf("delete: cannot check which identity owns the data in %s: %w", dir, err)
	default:
		data = contract.PostData{
			Node: m.NodeID, Commitment: m.CommitmentATX, Units: m.NumUnits, LabelsPerUnit: m.LabelsPerUnit,
		}
		deletable = uint64(max(m.NumUnits, postdata.Growing(dir, m))) * m.LabelsPerUnit * post.LabelSize
		if m.NodeID != id {
			return nil, fmt.Errorf("delete: %w: %s has data for %s, expected %s", ErrOtherIdentity, dir, data.Node, id)
		}
	}
	switch err := postdata.Reset(dir, deletable); {
	case err == nil, errors.Is(err, fs.ErrNotExist):
	case errors.Is(err, postdata.ErrLocked):
		return nil, &retryError{error: err, after: min(s.cfg.Retry, time.Second)}
	case errors.Is(err, postdata.ErrRefused), errors.Is(err, postdata.ErrUnconfirmed):
		return nil, fmt.Errorf("delete: %w", err)
	default:
		return nil, &retryError{error: err, after: s.cfg.Retry}
	}
	if err := j.disk.removeEntry(ctx, id); err != nil {
		s.deps.Log.Info("directory of deleted PoST data not removed", "dir", dir, "err", err)
	}
	s.deps.Log.Warn("PoST data deleted", "smesher", id, "dir", dir, "units", data.Units)
	return &contract.PostData{
		Node: id, Commitment: data.Commitment, Units: data.Units, LabelsPerUnit: data.LabelsPerUnit,
	}, nil
}
