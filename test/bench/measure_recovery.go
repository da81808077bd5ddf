package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/test/statesql"
)

// recovery is the time of a start, and the peak of the memory until a layer later.
type recovery struct {
	took   time.Duration
	memory float64
}

func (r recovery) String() string {
	return fmt.Sprintf("%s with %s", durationText(r.took), bytesText(r.memory))
}

// measureRecovery starts both programs on the history in turns, and returns the medians by time.
func (r *run) measureRecovery(ctx context.Context) (string, error) {
	if r.GoSpacemesh == "" {
		ours, err := r.recoverSmeshery(ctx)
		return ours.String() + "; not measured without `--go-spacemesh`", err
	}
	var ours, theirs [repeats]recovery
	for i := range repeats {
		var err error
		r.endSession()
		if theirs[i], err = r.recoverGoSpacemesh(ctx); err != nil {
			return "", err
		}
		if ours[i], err = r.recoverSmeshery(ctx); err != nil {
			return "", err
		}
		r.Progress("start %d of %d: %s; %s", i+1, repeats, ours[i], theirs[i])
	}
	byTime := func(a, b recovery) int { return cmp.Compare(a.took, b.took) }
	slices.SortFunc(ours[:], byTime)
	slices.SortFunc(theirs[:], byTime)
	our, their := ours[repeats/2], theirs[repeats/2]
	return fmt.Sprintf("%s; %s: %.1f times as fast", our, their, their.took.Seconds()/our.took.Seconds()), nil
}

// recoverSmeshery includes a layer after the start in the memory, in which the node reads the ATXs of the next epoch.
func (r *run) recoverSmeshery(ctx context.Context) (recovery, error) {
	s, err := r.session(ctx, nil)
	if err != nil {
		return recovery{}, err
	}
	_, err = s.awaitLayers(ctx, 0, 1)
	_, peak := s.memory.since(s.started)
	return recovery{s.following.Sub(s.started), peak.all}, err
}

// recoverGoSpacemesh starts it without peers, in the last layer of the past. It adds no layers then, so that later
// runs use the same state.sql.
func (r *run) recoverGoSpacemesh(ctx context.Context) (recovery, error) {
	dir := r.in(goSpacemesh)
	if err := r.provideState(ctx, dir); err != nil {
		return recovery{}, err
	}
	layer := time.Since(r.plan.Genesis) / time.Duration(r.history.Last())
	f, err := implementation{goSpacemesh, r.GoSpacemesh}.start(ctx, dir, r.plan.network(layer))
	if err != nil {
		return recovery{}, err
	}
	defer f.close()
	var memory meter
	tasks, ctx := actor.NewGroup(ctx)
	defer tasks.Stop()
	tasks.Spawn(func() { memory.run(ctx) })
	err = f.await(ctx, "recover", func() bool { return f.status(ctx).GetAppliedLayer() >= uint32(r.history.Last()) })
	if err != nil {
		return recovery{}, err
	}
	took := time.Since(f.started)
	err = f.await(ctx, "run for a layer", func() bool { return time.Since(f.started) > took+layer })
	_, peak := memory.since(f.started)
	return recovery{took, peak.all - peak.postgres}, err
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
