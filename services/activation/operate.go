package activation

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
)

// postOperator is a PostProvider whose tasks an operator may cancel, and whose data he may delete.
type postOperator interface {
	Stop(ctx context.Context, ids []wire.NodeID) error
	Delete(ctx context.Context, id wire.NodeID) error
}

// operated are settings that operators change while the node runs.
type operated struct {
	// turn is held from reading or writing the rows until identities follow them.
	turn sync.Mutex
}

// configured returns the settings that hold unless an operator sets others.
func (w *working) configured() contract.SmeshingRequest {
	on := !w.cfg.Smeshing.Off
	return contract.SmeshingRequest{Smeshing: &on, Coinbase: &w.cfg.Coinbase, Data: &contract.DataOptions{Units: w.cfg.Smeshing.Units}}
}

// restoreSettings applies what operators set before this start, unless the configuration was
// changed since.
func (w *working) restoreSettings(ctx context.Context) error {
	if w.smesher == nil {
		return nil
	}
	old, err := settings.Expire(ctx, w.deps.DB, w.configured())
	if err != nil {
		return err
	}
	if len(old) > 0 {
		w.deps.Log.Info("settings replaced by newer configuration", "settings", old)
	}
	if err := w.applySettings(ctx); err != nil {
		return err
	}
	if w.smesher.Smeshing() {
		return nil
	}
	w.deps.Log.Warn("smeshing stopped; start it with StartSmeshing of the private API")
	stopped := w.guard.All()
	if id := w.supervised(); id != nil && w.smesher.Waiting() {
		stopped = []wire.NodeID{*id}
	}
	return w.smesher.MarkStopped(ctx, stopped)
}

// applySettings applies the stored settings, which another process may have written.
func (w *working) applySettings(ctx context.Context) error {
	if w.smesher == nil {
		return nil
	}
	w.operated.turn.Lock()
	defer w.operated.turn.Unlock()
	return w.applySettingsLocked(ctx)
}

func (w *working) applySettingsLocked(ctx context.Context) error {
	set, err := settings.Load(ctx, w.deps.DB)
	if err != nil {
		return err
	}
	byDefault := w.configured()
	w.smesher.SetCoinbase(*cmp.Or(set.Coinbase, byDefault.Coinbase))
	w.smesher.SetDataOptions(*cmp.Or(set.Data, new(contract.DataOptions)))
	// The configuration concerns the supervised identity only, an operator's setting all.
	if on := *cmp.Or(set.Smeshing, byDefault.Smeshing); on != w.smesher.Smeshing() || set.Smeshing != nil && w.smesher.Waiting() {
		return w.setSmeshing(ctx, on)
	}
	return nil
}

// smeshing stores the requested settings and returns those that hold. A repeat changes nothing.
func (w *working) smeshing(ctx context.Context, r contract.SmeshingRequest) (contract.SmeshingReply, error) {
	if w.smesher == nil {
		if r.Smeshing != nil && *r.Smeshing || r.Delete != nil {
			return contract.SmeshingReply{}, bus.Errorf(bus.BadRequest, "no PoST provider configured")
		}
		return contract.SmeshingReply{Coinbase: w.cfg.Coinbase, Supervised: w.supervised()}, nil
	}
	if r.Data != nil {
		if err := w.checkData(r.Data); err != nil {
			return contract.SmeshingReply{}, err
		}
	}
	if r.Data != nil || r.Coinbase != nil || r.Smeshing != nil {
		if err := w.setSettings(ctx, r); err != nil {
			return contract.SmeshingReply{}, err
		}
	}
	if r.Delete != nil {
		if err := w.deleteData(ctx, *r.Delete); err != nil {
			return contract.SmeshingReply{}, err
		}
	}
	reply := contract.SmeshingReply{Smeshing: w.smesher.Smeshing(), Coinbase: w.smesher.Coinbase(), Supervised: w.supervised()}
	if o := w.smesher.DataOptions(); o != (contract.DataOptions{}) {
		reply.Data = &o
	}
	if mismatch := w.suspended.Load(); mismatch != nil {
		reply.Suspended = mismatch.Error()
	}
	return reply, nil
}

func (w *working) setSettings(ctx context.Context, r contract.SmeshingRequest) error {
	w.operated.turn.Lock()
	defer w.operated.turn.Unlock()
	if err := settings.Save(ctx, w.deps.DB, w.configured(), r); err != nil {
		return err
	}
	return w.applySettingsLocked(ctx)
}

// minFileSize is the least size of label files in bytes (spec 02 §4.2).
const minFileSize = 1024

// checkData rejects options for PoST data that the network does not allow, or that no task can
// carry.
func (w *working) checkData(o *contract.DataOptions) error {
	p := &w.cfg.Network.Post
	switch {
	case o.Units != 0 && (o.Units < p.MinNumUnits || o.Units > p.MaxNumUnits):
		return bus.Errorf(bus.BadRequest, "%d units, expected %d to %d", o.Units, p.MinNumUnits, p.MaxNumUnits)
	case o.Dir != "" && !filepath.IsAbs(o.Dir):
		return bus.Errorf(bus.BadRequest, "data directory %q is not an absolute path", o.Dir)
	case len(o.Dir) > contract.MaxDataDir:
		return bus.Errorf(bus.BadRequest, "data directory path has %d bytes, expected at most %d", len(o.Dir), contract.MaxDataDir)
	case o.MaxFileSize != 0 && o.MaxFileSize < minFileSize:
		return bus.Errorf(bus.BadRequest, "max file size is %d bytes, expected at least %d", o.MaxFileSize, minFileSize)
	}
	if roots := w.cfg.Smeshing.DataRoots; o.Dir != "" && len(roots) > 0 {
		if _, err := roots.Dir(o.Dir); err != nil {
			return bus.Errorf(bus.BadRequest, "data directory: %v", err)
		}
	}
	return nil
}

// setSmeshing starts the identity workers, or stops them and cancels their tasks.
func (w *working) setSmeshing(ctx context.Context, on bool) error {
	if on {
		w.smesher.SetSmeshing(true)
		return nil
	}
	ids := w.smesher.Stop()
	if post, ok := w.deps.PostProvider.(postOperator); ok && len(ids) > 0 {
		if err := post.Stop(ctx, ids); err != nil {
			return err
		}
	}
	return w.smesher.MarkStopped(ctx, ids)
}

func (w *working) deleteData(ctx context.Context, id wire.NodeID) error {
	post, ok := w.deps.PostProvider.(postOperator)
	switch {
	case !ok:
		return bus.Errorf(bus.BadRequest, "the PoST data is not managed by this node; delete it where it is")
	case w.smesher.Smeshing():
		return bus.Errorf(bus.Conflict, "stop smeshing before deleting PoST data")
	case !slices.Contains(w.guard.All(), id):
		return bus.Errorf(bus.BadRequest, "identity %s has no key on this node", id)
	}
	if err := post.Delete(ctx, id); err != nil {
		return bus.Errorf(bus.Conflict, "delete PoST data: %v", err)
	}
	return nil
}
