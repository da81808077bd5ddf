package emptying

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// The labels cost as much as mainnet's. No cycle gap opens during the test. By default, new data would get its first
// sample after a day.
var costlyLabels = map[string]any{
	"main": map[string]any{"layer-duration": "30s", "layers-per-epoch": 120, "tick-size": 1},
	"poet": map[string]any{"phase-shift": "3000s", "cycle-gap": "150s", "grace-period": "60s"},
	"post": map[string]any{
		"post-labels-per-unit": identityBytes / post.LabelSize, "post-min-numunits": 1, "post-max-numunits": 4,
	},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{
		"smeshing-opts-numunits": 1, "smeshing-opts-scrypt": map[string]any{"n": 8192},
	}},
	"smeshery": map[string]any{"post-check-interval": "1m"},
}

func TestDryRun_OfFillAndCheck(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	needs.Programs(t, "ip", "tc")
	harness.Program(t)
	prepareNetwork(t)
	s := newSite(t, costlyLabels)
	s.from = newServer(t, "old", harness.Program(t), hardDiskRate)
	s.awaitTasks(contract.PostInit) // those of the node's own identity
	s.join(s.from)

	// The first identity shows the speed of the machine. Each fill has one identity, because a worker computes real
	// identities one after another, but such small ones side by side. On the same disk, their checks do not overlap.
	s.cli.Run("disk", "fill", "old:d1", "--units", "3", "--count", "1", "--yes")
	s.awaitTasks(contract.PostInit)
	s.compareWithDryRun(contract.PostInit, "disk", "fill", "old:d1", "--units", "4", "--count", "1", "--yes")

	s.awaitUndisturbedSample()
	s.compareWithDryRun(contract.PostCheck, "identity", "check-data", "old-d1-0002*", "--percent", "100")
}

// awaitUndisturbedSample waits for a sample that shows the speed of the machine. The first sample of an identity does
// not, because it shares the cores with what follows the initial proof.
func (s *site) awaitUndisturbedSample() {
	s.Await("the initial proofs and the first samples have ended", func() bool {
		isNew := func(i *pb.Identity) bool { return i.State != pb.IdentityState_waiting_for_window }
		return !slices.ContainsFunc(s.identities(), isNew) && len(s.work().Queue) == 0
	})
	s.awaitTasks(contract.PostCheck)
}

// compareWithDryRun runs a command, and waits for its tasks.
func (s *site) compareWithDryRun(kind contract.TaskKind, command ...string) {
	dryRun := s.cli.Run(append(command, "--dry-run")...)
	require.NotContains(s, dryRun, "typical", "the dry run has not used a measurement")
	announced := announcedTime(s.T, dryRun)
	began := time.Now()
	s.cli.Run(command...)
	s.awaitTasks(kind)
	took := time.Since(began)
	s.Logf("result: %s took %.0f s; the dry run announced %v", command[1], took.Seconds(), announced)
	assert.InEpsilon(s, took.Seconds(), announced.Seconds(), 0.25)
}

// awaitTasks waits until there are tasks of a kind, and then until all of them have ended.
func (s *site) awaitTasks(kind contract.TaskKind) {
	areOpen := func() bool {
		return slices.ContainsFunc(s.work().Queue, func(task *pb.Task) bool { return task.Kind == kind.String() })
	}
	s.Await("tasks of kind "+kind.String()+" begin", areOpen)
	s.Await("tasks of kind "+kind.String()+" end", func() bool { return !areOpen() })
}

func (s *site) work() *pb.Work {
	work, err := s.api.GetWork(s.Context(), new(pb.GetWorkRequest))
	require.NoError(s, err)
	return work
}
