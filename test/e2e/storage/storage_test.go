package storage

import (
	"flag"
	"fmt"
	"hash/crc64"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

var seed = flag.Uint64("seed", 1, "the seed from which the scenarios are generated")

// An identity has 1 MiB, so a copy at the lowest rate takes long enough for a kill.
const (
	files         = 8
	fileSize      = 128 << 10
	labelsPerUnit = files * fileSize / post.LabelSize
	lowestRate    = "256KiB"
)

// An epoch has four minutes, so that some scenarios meet a real proof, and proofs leave the cores to the others.
var settings = map[string]any{
	"main": map[string]any{"layer-duration": "30s", "layers-per-epoch": 8, "tick-size": 1},
	"poet": map[string]any{"phase-shift": "200s", "cycle-gap": "190s"},
	"post": map[string]any{"post-labels-per-unit": labelsPerUnit, "post-min-numunits": 1},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{
		"smeshing-opts-numunits": 1, "smeshing-opts-scrypt": map[string]any{"n": 2},
	}},
}

// farm is a node for several sites.
type farm struct {
	// atEnd registers a cleanup that runs after all sites have ended.
	atEnd    func(func())
	node     *harness.Node
	listener string
	api      pb.NodeServiceClient
}

func startFarm(t *testing.T) *farm {
	harness.Program(t) // its sources may be below the mount
	require.NoError(t, unix.Mount("system", systemDisk, "tmpfs", 0, "size=64m"))
	t.Cleanup(func() { require.NoError(t, unix.Unmount(systemDisk, unix.MNT_DETACH)) })

	f := &farm{atEnd: t.Cleanup, listener: porttest.Reserve(t)}
	f.node = harness.NewStandalone(t, "--config", harness.ConfigFile(t, settings),
		"--worker-listener", f.listener, "--copy-listener", "127.0.0.1:0", "--disk-root", diskRoot(""),
		"--grpc-private-listener", porttest.Reserve(t)) // it stays the same after a kill
	f.node.Start()
	f.api = pb.NewNodeServiceClient(f.node.Operator())
	return f
}

// newSite returns a site whose random choices depend only on the seed and on its name, and not on the sites beside it.
func (f *farm) newSite(t *testing.T, name string) *site {
	t.Logf("to generate this again: -run '%s' -seed %d", t.Name(), *seed)
	stream := crc64.Checksum([]byte(name), crc64.MakeTable(crc64.ISO))
	s := &site{
		T: t, farm: f, name: name, random: rand.New(rand.NewPCG(*seed, stream)),
		labels: make(map[string]map[string][]byte),
		cli:    harness.CLI{T: t, DataDir: f.node.Dir},
	}
	s.Waiter = harness.Waiter{Test: t, Interval: poll, Timeout: patience, Describe: s.describe}
	return s
}

func TestStorage(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	f := startFarm(t)
	t.Run("node_killed", func(t *testing.T) { // it runs alone, because all sites need the node
		s := f.newSite(t, "node")
		moveBetweenMachines(s, nodeIsKilled)
		s.judge()
	})
	scenarios := []struct {
		name string
		play func(*site)
	}{
		{"source_killed", func(s *site) { moveBetweenMachines(s, sourceIsKilled) }},
		{"target_killed", func(s *site) { moveBetweenMachines(s, targetIsKilled) }},
		{"liar", drainBesideLiar},
		{"split", func(s *site) { meetSecondPath(s, splitOverTwoDisks) }},
		{"borrowed", func(s *site) { meetSecondPath(s, copyWithBorrowedFiles) }},
		{"hard_links", func(s *site) { meetSecondPath(s, copyOfHardLinks) }},
		{"overlay", func(s *site) { meetSecondPath(s, overlayOfDisk) }},
		{"partitions", drainPartition},
		{"dead_disk_same_bay", func(s *site) { replaceDeadDisk(s, true) }},
		{"dead_disk_other_machine", func(s *site) { replaceDeadDisk(s, false) }},
		{"read_only", drainReadOnlyDisk},
		{"own_disk", moveThroughNode},
		{"shared_file_system", shareFileSystem},
		{"not_mounted", addUnmountedDisk},
		{"equal_names", joinWithEqualNames},
		{"source_unmounted", unmountSource},
		{"wrong_bits", flipBits},
		{"new_worker_killed", killNewWorker},
		{"read_only_while_hidden", turnReadOnlyWhileHidden},
	}
	for i, scenario := range scenarios {
		t.Run(scenario.name, func(t *testing.T) {
			t.Parallel()
			s := f.newSite(t, fmt.Sprintf("site%d", i))
			scenario.play(s)
			s.judge()
		})
	}
}
