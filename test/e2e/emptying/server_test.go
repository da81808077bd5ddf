package emptying

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// server is a machine with disks.
type server struct {
	name         string
	program      string
	diskRoot     string
	copyListener string
	disks        []*smalldisk.Throttled
}

// newServer returns a machine whose worker does not run yet. diskRate is in bytes a second.
func newServer(t *testing.T, name, program string, diskRate float64) *server {
	const diskMiB = 2 * identitiesPerDisk * identityBytes >> 20
	s := &server{name: name, program: program, diskRoot: t.TempDir(), copyListener: porttest.Reserve(t)}
	for k := range disksPerServer {
		dir := filepath.Join(s.diskRoot, fmt.Sprintf("d%d", k+1))
		s.disks = append(s.disks, smalldisk.NewThrottled(t, dir, diskMiB, diskRate))
	}
	return s
}

// join starts the machine's storage worker.
func (s *server) join(t *testing.T, node *harness.Node) {
	invitation := strings.Fields(harness.Stdout(t, "worker", "invite", s.name, "--data-dir", node.Dir))
	args := invitation[1:] // the first word is the binary
	args = append(args, "--disk-root", s.diskRoot, "--copy-listener", s.copyListener,
		"--metrics-listener", "127.0.0.1:0", "--smeshing-opts-maxfilesize", fmt.Sprint(fileBytes))
	worker := harness.NewNode(t, filepath.Join(t.TempDir(), "worker"), args...)
	worker.Program = s.program
	worker.Launch()
}

func (s *server) setFreeWrites(areFree bool) {
	for _, disk := range s.disks {
		disk.WritesAreFree.Store(areFree)
	}
}

// countFiles returns the number of label files on all disks, also of hidden ones.
func (s *server) countFiles(t *testing.T) int {
	found, err := filepath.Glob(filepath.Join(s.diskRoot, "*", "*", "postdata_*.bin*"))
	require.NoError(t, err)
	return len(found)
}

// evictLabels removes the labels from the kernel's cache, which could not hold those of a real disk.
func (s *server) evictLabels(t *testing.T) {
	harness.Shell(t, `find "$1" -name 'postdata_*.bin' -exec dd if={} iflag=nocache count=0 status=none \;`, s.diskRoot)
}

// passes is the traffic of a server's disks, as multiples of its labels.
type passes struct{ read, written float64 }

// takePasses returns the traffic since the last call.
func (s *server) takePasses() (p passes) {
	for _, disk := range s.disks {
		p.read += float64(disk.BytesRead.Swap(0)) / serverBytes
		p.written += float64(disk.BytesWritten.Swap(0)) / serverBytes
	}
	return p
}
