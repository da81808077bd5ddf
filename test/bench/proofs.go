package bench

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/signedhistory"
)

// firstShare is the assumed share of mainnet's ATXs that are the first ones of their identities.
const firstShare = 0.13

// syncCosts are what a new node needs for a history.
type syncCosts struct {
	// wall and cpu are the times of the whole sync.
	wall, cpu time.Duration
	// These are the CPU times for one object.
	firstATX, laterATX, ballot time.Duration
}

// columns returns the costs in the order of the table.
func (c syncCosts) columns() []time.Duration {
	return []time.Duration{c.wall, c.cpu, c.firstATX, c.laterATX, c.mixedATX(), c.ballot}
}

// mixedATX returns the mean time for an ATX of mainnet.
func (c syncCosts) mixedATX() time.Duration {
	return seconds(firstShare*c.firstATX.Seconds() + (1-firstShare)*c.laterATX.Seconds())
}

// Proofs has new nodes sync a generated history and verify its PoST proofs. It returns a table of the times that
// each program needs for the whole sync, and for an object.
func Proofs(ctx context.Context, o SyncOptions) (table string, err error) {
	programs := []implementation{{smeshery, o.Program}}
	if o.GoSpacemesh != "" {
		programs = append(programs, implementation{goSpacemesh, o.GoSpacemesh})
	}
	costs := make(map[string][]syncCosts)
	err = o.run(signedhistory.WithMainnetProofs(syncedFastnet()), func(r *syncRun) error {
		for _, program := range slices.Repeat(programs, repeats) {
			measured, err := r.measureCosts(ctx, program)
			if err != nil {
				return err
			}
			r.Progress("%s", costsRow(program.name, measured))
			costs[program.name] = append(costs[program.name], measured)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	return o.costsTable(costs), nil
}

// costsTable returns the medians of each program that was measured, and their ratios.
func (o SyncOptions) costsTable(costs map[string][]syncCosts) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s identities and %d epochs, on %d cores, with RandomX's dataset; medians of %d syncs.\n\n",
		countText(o.Identities), o.Epochs, runtime.NumCPU(), repeats)
	b.WriteString("| new node | the whole sync | its CPU | CPU for a first ATX | a later ATX | " +
		"an ATX of mainnet's mix | a ballot |\n|---|---|---|---|---|---|---|\n")
	ours := medianCosts(costs[smeshery])
	fmt.Fprintln(&b, costsRow(smeshery, ours))
	if measured, ok := costs[goSpacemesh]; ok {
		theirs := medianCosts(measured)
		fmt.Fprintln(&b, costsRow(goSpacemesh, theirs))
		fmt.Fprintln(&b, ratiosRow(ours, theirs))
	}
	return b.String()
}

func costsRow(name string, c syncCosts) string {
	milliseconds := func(d time.Duration) string { return fmt.Sprintf("%.2f ms", 1000*d.Seconds()) }
	return fmt.Sprintf("| %s | %s | %s | %s | %s | %s | %s |", name, durationText(c.wall), durationText(c.cpu),
		milliseconds(c.firstATX), milliseconds(c.laterATX), milliseconds(c.mixedATX()), milliseconds(c.ballot))
}

func ratiosRow(ours, theirs syncCosts) string {
	cells := []string{smeshery + " / " + goSpacemesh}
	divisors := theirs.columns()
	for i, cost := range ours.columns() {
		cells = append(cells, fmt.Sprintf("%.2f", cost.Seconds()/divisors[i].Seconds()))
	}
	return "| " + strings.Join(cells, " | ") + " |"
}

func medianCosts(all []syncCosts) syncCosts {
	return syncCosts{
		wall:     median(slicesx.Map(all, func(c *syncCosts) time.Duration { return c.wall })),
		cpu:      median(slicesx.Map(all, func(c *syncCosts) time.Duration { return c.cpu })),
		firstATX: median(slicesx.Map(all, func(c *syncCosts) time.Duration { return c.firstATX })),
		laterATX: median(slicesx.Map(all, func(c *syncCosts) time.Duration { return c.laterATX })),
		ballot:   median(slicesx.Map(all, func(c *syncCosts) time.Duration { return c.ballot })),
	}
}

// measureCosts has one new node sync the first ATXs, and another one the whole history. A node works on several epochs
// at once, so that only the difference between the two shows what the later ATXs cost.
func (r *syncRun) measureCosts(ctx context.Context, i implementation) (syncCosts, error) {
	const firstEpoch = 1
	first, err := r.measureSync(ctx, i, firstEpoch)
	if err != nil {
		return syncCosts{}, err
	}
	all, err := r.measureSync(ctx, i, wire.EpochID(r.Epochs))
	return syncCosts{
		wall:     all.wall,
		cpu:      all.atxs + all.ballots,
		firstATX: first.atxs / time.Duration(r.Identities),
		laterATX: (all.atxs - first.atxs) / time.Duration(r.Identities*(r.Epochs-1)),
		ballot:   all.ballots / time.Duration(r.history.CountBallots()),
	}, err
}

// syncTimes are the CPU times of a node for all ATXs and then for all ballots, and the time that passed during both.
type syncTimes struct{ atxs, ballots, wall time.Duration }

// measureSync has a new node sync the ATXs up to a publish epoch from the generator. If these are all, it syncs the
// ballots too.
func (r *syncRun) measureSync(ctx context.Context, i implementation, last wire.EpochID) (used syncTimes, _ error) {
	isWhole := int(last) == r.Epochs
	var listed fetch.Store = r.history
	if !isWhole {
		listed = earlyATXs{r.history, last}
	}
	fastest, err := verifying(i)
	if err != nil {
		return used, err
	}
	generator, err := r.listen(ctx)
	if err != nil {
		return used, err
	}
	defer generator.stop()
	f, err := r.startNode(ctx, i, r.settings(generator.address).add(fastest))
	if err != nil {
		return used, err
	}
	defer f.close()
	err = f.await(ctx, "build RandomX's dataset", func() bool {
		return f.status(ctx) != nil && f.holdsDataset() && f.isIdle(ctx)
	})
	if err != nil {
		return used, err
	}
	before := f.cpuTime()
	// The clock starts at the node's first request, because its pause before it dials again is no part of a sync.
	began := sync.OnceValue(time.Now)
	generator.serve(watchedStore{listed, func() { began() }})
	err = f.await(ctx, "fetch the ATXs", func() bool { return f.countATXs(ctx, last) == r.Identities })
	used.atxs = f.cpuTime() - before
	if err != nil || !isWhole {
		return used, err
	}
	err = f.await(ctx, "fetch the ballots", func() bool { return r.hasHistory(ctx, f) })
	used.ballots = f.cpuTime() - before - used.atxs
	used.wall = time.Since(began())
	return used, err
}

// watchedStore reports each request for the ATXs of an epoch, with which a sync begins.
type watchedStore struct {
	fetch.Store
	asked func()
}

// EpochATXs implements fetch.Store.
func (w watchedStore) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	w.asked()
	return w.Store.EpochATXs(publish)
}

// earlyATXs is a history that lists only the ATXs up to a publish epoch, and no ballots.
type earlyATXs struct {
	fetch.Store
	last wire.EpochID
}

// EpochATXs implements fetch.Store.
func (e earlyATXs) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	if publish > e.last {
		return fetch.IDsOf[wire.ATXID](nil), nil
	}
	return e.Store.EpochATXs(publish)
}

// Ballots implements fetch.Store.
func (earlyATXs) Ballots(wire.LayerID) ([]wire.BallotID, error) { return nil, nil }

// verifying returns the settings with which a program is fastest in a long sync. Smeshery has its defaults, except that
// it builds RandomX's dataset at its start, and not after some thousand proofs.
func verifying(i implementation) (settings, error) {
	const section = "smeshing.smeshing-verifying-opts.smeshing-opts-verifying-"
	// go-spacemesh would use only the flags that it is given, and so interpret RandomX without the recommended ones.
	recommended, err := randomx.RecommendedFlags()
	all := settings{
		verifyingDisabled:    false,
		section + "powflags": recommended | randomx.FlagFullMem | randomx.FlagLargePages,
	}
	if i.name == goSpacemesh {
		const fetcher = "fetch."
		all.add(settings{
			section + "workers": runtime.NumCPU(), // the default is half of them
			// With these, its workers do not wait for the next ATXs.
			fetcher + "batchsize": wire.MaxBatchRequests, fetcher + "queuesize": wire.MaxBatchRequests,
			fetcher + "batchtimeout": 10 * time.Millisecond, fetcher + "getatxsconcurrency": 1000,
			// It waits for this long between the stages of a sync.
			"syncer.interval": 100 * time.Millisecond,
		})
	}
	return all, err
}

// holdsDataset reports whether the node's own process has as much resident memory as RandomX's dataset takes. Neither
// program comes near that without the dataset.
func (f *follower) holdsDataset() bool {
	const datasetBytes = 2080 << 20
	process, err := procfs.NewProc(f.PID())
	if err != nil {
		return false
	}
	status, err := process.NewStatus()
	return err == nil && status.VmRSS+status.HugetlbPages >= datasetBytes
}

// isIdle watches the node for a second, and reports whether it has used less than a tenth of a core.
func (f *follower) isIdle(ctx context.Context) bool {
	before := f.cpuTime()
	if actor.Sleep(ctx, time.Second) != nil {
		return false
	}
	return f.cpuTime()-before < time.Second/10
}

// countATXs returns the number of stored ATXs of a publish epoch; 0 while the node does not reply.
func (f *follower) countATXs(ctx context.Context, publish wire.EpochID) int {
	request := &v2.ActivationsCountRequest{Epoch: new(uint32(publish))}
	reply, _ := v2.NewActivationServiceClient(f.api).ActivationsCount(ctx, request)
	return int(reply.GetCount())
}
