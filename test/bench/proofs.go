package bench

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// firstShare is the assumed share of mainnet's ATXs that are the first ones of their identities.
const firstShare = 0.13

// syncCosts are the CPU times that a new node needs for one object.
type syncCosts struct{ firstATX, laterATX, ballot time.Duration }

// mixedATX returns the mean time for an ATX of mainnet.
func (c syncCosts) mixedATX() time.Duration {
	return seconds(firstShare*c.firstATX.Seconds() + (1-firstShare)*c.laterATX.Seconds())
}

// provenFastnet returns a fastnet whose PoST proofs cost as much to verify as those of mainnet. Its units are so small
// that the generator can compute them.
func provenFastnet() network.Params {
	mainnet := network.Mainnet().Post
	params := syncedFastnet()
	params.Post.ScryptN = mainnet.ScryptN
	params.Post.K2 = mainnet.K2
	params.Post.K3 = mainnet.K3
	params.Post.LabelsPerUnit = 64
	params.Post.K1 = 48 // so that one of the first nonces has K2 good labels
	return params
}

// Proofs has new nodes sync a generated history and verify its PoST proofs. It returns a table of the CPU time that
// each program needs for an object.
func Proofs(ctx context.Context, o SyncOptions) (table string, err error) {
	programs := []implementation{{smeshery, o.Program}}
	if o.GoSpacemesh != "" {
		programs = append(programs, implementation{goSpacemesh, o.GoSpacemesh})
	}
	costs := make(map[string][]syncCosts)
	err = o.run(provenFastnet(), func(r *syncRun) error {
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
	var b strings.Builder
	fmt.Fprintf(&b, "CPU time with %s identities and %d epochs, on %d cores; medians of %d syncs.\n\n",
		countText(o.Identities), o.Epochs, runtime.NumCPU(), repeats)
	b.WriteString("Only Smeshery uses RandomX's dataset here, so the rows are not comparable.\n\n")
	b.WriteString("| new node | a first ATX | a later ATX | an ATX of mainnet's mix | a ballot |\n")
	b.WriteString("|---|---|---|---|---|\n")
	for _, program := range programs {
		fmt.Fprintln(&b, costsRow(program.name, medianCosts(costs[program.name])))
	}
	return b.String(), nil
}

func costsRow(name string, c syncCosts) string {
	milliseconds := func(d time.Duration) string { return fmt.Sprintf("%.2f ms", 1000*d.Seconds()) }
	return fmt.Sprintf("| %s | %s | %s | %s | %s |", name, milliseconds(c.firstATX),
		milliseconds(c.laterATX), milliseconds(c.mixedATX()), milliseconds(c.ballot))
}

func medianCosts(all []syncCosts) syncCosts {
	return syncCosts{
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
		firstATX: first.atxs / time.Duration(r.Identities),
		laterATX: (all.atxs - first.atxs) / time.Duration(r.Identities*(r.Epochs-1)),
		ballot:   all.ballots / time.Duration(r.history.CountBallots()),
	}, err
}

// syncTimes are the CPU times of a node for all ATXs, and then for all ballots.
type syncTimes struct{ atxs, ballots time.Duration }

// measureSync has a new node sync the ATXs up to a publish epoch from the generator. If these are all, it syncs the
// ballots too.
func (r *syncRun) measureSync(ctx context.Context, i implementation, last wire.EpochID) (used syncTimes, _ error) {
	isWhole := int(last) == r.Epochs
	var listed fetch.Store = r.history
	if !isWhole {
		listed = earlyATXs{r.history, last}
	}
	generator, err := r.listen(ctx)
	if err != nil {
		return used, err
	}
	defer generator.stop()
	f, err := r.startNode(ctx, i, r.settings(generator.address).add(verifying(i)))
	if err != nil {
		return used, err
	}
	defer f.close()
	err = f.await(ctx, "get ready", func() bool {
		return f.status(ctx) != nil && (i.name != smeshery || f.hasDataset())
	})
	before := f.cpuTime()
	generator.serve(listed)
	if err != nil {
		return used, err
	}
	err = f.await(ctx, "fetch the ATXs", func() bool { return f.countATXs(ctx, last) == r.Identities })
	used.atxs = f.cpuTime() - before
	if err != nil || !isWhole {
		return used, err
	}
	err = f.await(ctx, "fetch the ballots", func() bool { return r.hasHistory(ctx, f) })
	used.ballots = f.cpuTime() - before - used.atxs
	return used, err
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

// verifying returns the settings with which a program verifies proofs as it does by default in a long sync. Smeshery
// builds RandomX's dataset after some thousand proofs, so here it builds it before the measurement begins.
func verifying(i implementation) settings {
	all := settings{verifyingDisabled: false}
	if i.name == smeshery {
		all["smeshing.smeshing-verifying-opts.smeshing-opts-verifying-powflags"] = randomx.FlagFullMem
	}
	return all
}

// hasDataset reports whether a node of Smeshery has built RandomX's dataset.
func (f *follower) hasDataset() bool {
	log, _ := os.ReadFile(filepath.Join(f.dir, datadir.LogFile)) // it may not exist yet
	return bytes.Contains(log, []byte("RandomX dataset built"))
}

// countATXs returns the number of stored ATXs of a publish epoch; 0 while the node does not reply.
func (f *follower) countATXs(ctx context.Context, publish wire.EpochID) int {
	request := &v2.ActivationsCountRequest{Epoch: new(uint32(publish))}
	reply, _ := v2.NewActivationServiceClient(f.api).ActivationsCount(ctx, request)
	return int(reply.GetCount())
}
