package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/test/statesql"
)

// measureRecovery starts both programs on the history, one after the other. The memory includes a layer after the
// start, in which Smeshery reads the ATXs of the next epoch.
func (r *run) measureRecovery(ctx context.Context) (_ string, err error) {
	other := "not measured without `--go-spacemesh`"
	if r.GoSpacemesh != "" {
		if other, err = r.recoverGoSpacemesh(ctx); err != nil {
			return "", err
		}
	}
	s, err := r.session(ctx, nil)
	if err != nil {
		return "", err
	}
	_, err = s.awaitLayers(ctx, 0, 1)
	_, peak := s.memory.since(s.started)
	return recoveryText(s.following.Sub(s.started), peak.all) + "; " + other, err
}

func recoveryText(took time.Duration, memory float64) string {
	return fmt.Sprintf("%s with %s", durationText(took), bytesText(memory))
}

// recoverGoSpacemesh starts it without peers, in the last layer of the past. It adds no layers then, so that later
// runs use the same state.sql.
func (r *run) recoverGoSpacemesh(ctx context.Context) (string, error) {
	dir := r.in(goSpacemesh)
	if err := r.provideState(ctx, dir); err != nil {
		return "", err
	}
	layer := time.Since(r.plan.Genesis) / time.Duration(r.history.Last())
	f, err := implementation{goSpacemesh, r.GoSpacemesh}.start(ctx, dir, r.plan.network(layer))
	if err != nil {
		return "", err
	}
	defer f.close()
	var memory meter
	tasks, ctx := actor.NewGroup(ctx)
	defer tasks.Stop()
	tasks.Spawn(func() { memory.run(ctx) })
	err = f.await(ctx, "recover", func() bool { return f.status(ctx).GetAppliedLayer() >= uint32(r.history.Last()) })
	if err != nil {
		return "", err
	}
	took := time.Since(f.started)
	err = f.await(ctx, "run for a layer", func() bool { return time.Since(f.started) > took+layer })
	_, peak := memory.since(f.started)
	return recoveryText(took, peak.all-peak.postgres), err
}

// provideState writes the state.sql of a directory, unless an earlier run has.
func (r *run) provideState(ctx context.Context, dir string) error {
	file := filepath.Join(dir, gospacemesh.StateFile)
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := r.prepareFile(file); err != nil {
		return err
	}
	return statesql.ExportTo(ctx, r.GoSpacemesh, dir, func(empty string) error {
		return gospacemesh.FillState(ctx, empty, r.history, nil)
	})
}
