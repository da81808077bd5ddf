package emptying

import (
	"flag"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var realDisks = flag.Int("disks", 12, "the number of hard disks behind 10 Gbit/s for which the four disks stand")

// smallParts scales the parts of a copy with the files. A file of a single part would be read, sent and written one
// after another, and would then be read back as a whole.
var smallParts = []harness.Patch{{
	File: "internal/post/postdata/copy.go", Old: "CopyPart = 4 << 20", New: "CopyPart = 16 << 10",
}}

func TestSmallParts_PatchApplies(t *testing.T) { harness.Overlay(t, smallParts) }

const (
	disksPerServer      = 4
	identitiesPerDisk   = 16
	identitiesPerServer = disksPerServer * identitiesPerDisk
	fileBytes           = 256 << 10
	identityBytes       = 4 * fileBytes
	serverBytes         = identitiesPerServer * identityBytes
)

// The real hardware, in bytes a second.
const (
	hardDiskRate   = 200e6
	tenGigabitRate = 1.25e9
)

// The first registration leaves time to fill the disks. The gap is twice as long as one pass over the slowest disk.
var settings = map[string]any{
	"main": map[string]any{"layer-duration": "30s", "layers-per-epoch": 16, "tick-size": 1},
	"poet": map[string]any{"phase-shift": "300s", "cycle-gap": "150s", "grace-period": "60s"},
	"post": map[string]any{
		"post-labels-per-unit": identityBytes / post.LabelSize, "post-min-numunits": 1,
		"post-k1": 26, "post-k2": 30, // a proof with 16 nonces reads most labels, as mainnet's do with 288
	},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{
		"smeshing-opts-numunits": 1, "smeshing-opts-scrypt": map[string]any{"n": 2},
	}},
}

// site is a full server, an empty server, and the link between them.
type site struct {
	*testing.T
	harness.Waiter
	node          *harness.Node
	api           pb.NodeServiceClient
	cli           harness.CLI
	from, to      *server
	rsyncListener string
}

func TestEmptying(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	needs.Programs(t, "ip", "tc", "rsync")
	harness.Program(t)
	worker := harness.BuildPatched(t, smallParts)
	prepareNetwork(t)
	disksPerLink := float64(*realDisks) * hardDiskRate / tenGigabitRate
	diskRate := disksPerLink * linkRate / disksPerServer
	s := newSite(t, settings)
	s.from = newServer(t, "old", worker, diskRate)
	s.to = newServer(t, "new", worker, diskRate)
	s.rsyncListener = porttest.Reserve(t)
	throttle(t, s.from.copyListener, s.rsyncListener)
	s.measure()
}

// newSite starts a node that has no servers yet.
func newSite(t *testing.T, settings map[string]any) *site {
	node := harness.NewStandalone(t,
		"--config", harness.ConfigFile(t, settings), "--worker-listener", porttest.Reserve(t))
	node.Start()
	s := &site{T: t, node: node, api: pb.NewNodeServiceClient(node.Operator())}
	s.cli = harness.CLI{T: t, DataDir: node.Dir}
	s.Waiter = harness.Waiter{Test: t, Interval: time.Second, Timeout: 15 * time.Minute, Describe: s.describe}
	return s
}

func (s *site) measure() {
	s.join(s.from)
	s.from.setFreeWrites(true)
	s.fill()
	gap := s.awaitRegistrations()
	s.from.setFreeWrites(false)
	rsync := s.timeRsync()
	s.join(s.to)
	s.Await("the gap is near", func() bool { return time.Until(gap.Opens.AsTime()) < rsync/2 })
	require.True(s, time.Now().Before(gap.Opens.AsTime()), "the preparations have lasted until the gap")

	command := []string{"worker", "drain", s.from.name, "--to", s.to.name, "--delete"}
	announced := announcedTime(s.T, s.cli.Run(append(command, "--dry-run")...))
	s.from.evictLabels(s.T)
	s.from.takePasses()
	s.to.takePasses()
	began := time.Now()
	s.cli.Run(append(command, "--yes")...)
	var proving time.Duration
	s.Await("the old server is empty", func() bool {
		if s.isProofDue(gap) {
			proving = max(0, time.Since(gap.Opens.AsTime()))
		}
		return s.from.countFiles(s.T) == 0
	})
	took := time.Since(began)
	onOld, onNew := s.from.takePasses(), s.to.takePasses()

	s.Logf("result: the drain took %.0f s, rsync %.0f s: %.2f times; the dry run announced %v, plus %.0f s of proofs",
		took.Seconds(), rsync.Seconds(), took.Seconds()/rsync.Seconds(), announced, proving.Seconds())
	s.Logf("result: the old disks were read %.1f times; the new disks were written %.1f times, and read %.1f times",
		onOld.read, onNew.written, onNew.read)
	assert.LessOrEqual(s, took, 2*rsync)
	assert.InEpsilon(s, took.Seconds(), (announced + proving).Seconds(), 0.25)
	assert.Equal(s, serverBytes/fileBytes, s.to.countFiles(s.T))
	assert.GreaterOrEqual(s, onNew.read, 1.0, "the new copies were not read back from their disks")
	assert.False(s, s.isProofDue(gap), "a proof is missing")
	assert.Less(s, proving, gap.Closes.AsTime().Sub(gap.Opens.AsTime()), "a proof was late")
	s.Await("all ATXs are published", func() bool {
		return !slices.ContainsFunc(s.identities(), func(i *pb.Identity) bool { return i.LastAtx == nil })
	})
}

// join starts the worker of a server, and waits for its disks.
func (s *site) join(server *server) {
	server.join(s.T, s.node)
	s.Await("the disks of "+server.name+" are available", func() bool {
		available := slices.DeleteFunc(s.work().Disks, func(d *pb.Disk) bool {
			return !strings.HasPrefix(d.Place, server.name+":") || d.Error != ""
		})
		return len(available) == disksPerServer
	})
}

// fill lets the disks take turns, so that one gets labels while the others make their initial proofs.
func (s *site) fill() {
	for range identitiesPerDisk {
		for _, disk := range s.from.disks {
			place := s.from.name + ":" + filepath.Base(disk.Dir)
			harness.Stdout(s.T, "disk", "fill", place, "--units", "1", "--count", "1", "--yes",
				"--data-dir", s.node.Dir)
		}
	}
}

// awaitRegistrations returns the gap in which all identities of the site have to prove.
func (s *site) awaitRegistrations() *pb.CycleGap {
	var all []*pb.Identity
	s.Await("all identities have registered", func() bool {
		all = s.identities()
		isUnregistered := func(i *pb.Identity) bool { return i.CycleGap == nil }
		return len(all) == identitiesPerServer && !slices.ContainsFunc(all, isUnregistered)
	})
	for _, identity := range all {
		require.Equal(s, all[0].CycleGap.Opens.AsTime(), identity.CycleGap.Opens.AsTime())
	}
	return all[0].CycleGap
}

func (s *site) isProofDue(gap *pb.CycleGap) bool {
	return slices.ContainsFunc(s.identities(), func(i *pb.Identity) bool {
		return i.CycleGap != nil && i.CycleGap.Opens.AsTime().Equal(gap.Opens.AsTime())
	})
}

// identities leaves out the node's own identity. The others are named after their first disk.
func (s *site) identities() []*pb.Identity {
	all, err := s.api.ListIdentities(s.Context(), new(pb.ListIdentitiesRequest))
	require.NoError(s, err)
	isOwn := func(i *pb.Identity) bool { return !strings.HasPrefix(i.Name, s.from.name) }
	return slices.DeleteFunc(all.Identities, isOwn)
}

func announcedTime(t *testing.T, dryRun string) time.Duration {
	match := regexp.MustCompile(`takes\s+about\s+([\d.]+)\s+([ms])`).FindStringSubmatch(dryRun)
	require.NotNil(t, match, "the dry run names no time")
	announced, err := time.ParseDuration(match[1] + match[2])
	require.NoError(t, err)
	return announced
}

func (s *site) describe() string {
	for _, subject := range [][]string{{"status"}, {"disk", "list"}, {"disk", "copies"}, {"worker", "tasks"}} {
		_, _ = s.cli.Try(subject...)
	}
	return "the state of the farm is above"
}
