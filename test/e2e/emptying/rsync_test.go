package emptying

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// timeRsync copies each old disk to a new disk, all at once, and then empties the new disks again.
func (s *site) timeRsync() time.Duration {
	s.serveRsync()
	s.from.evictLabels(s.T)
	began := time.Now()
	harness.Shell(s.T, `cd "$1"
		for disk in *; do
			{ rsync --archive --exclude lost+found "rsync://$2/disks/$disk/" $disk/copy && sync -f $disk; } &
			copies="${copies:-} $!"
		done
		for copy in $copies; do wait $copy; done`, s.to.diskRoot, s.rsyncListener)
	took := time.Since(began)

	copied, err := filepath.Glob(filepath.Join(s.to.diskRoot, "*", "copy", "*", "postdata_*.bin"))
	require.NoError(s, err)
	require.Len(s, copied, serverBytes/fileBytes)
	harness.Shell(s.T, `rm -r "$1"/*/copy`, s.to.diskRoot)
	return took
}

func (s *site) serveRsync() {
	config := filepath.Join(s.TempDir(), "rsyncd.conf")
	module := fmt.Appendf(nil, "[disks]\npath = %s\nuid = 0\ngid = 0\n", s.from.diskRoot)
	require.NoError(s, os.WriteFile(config, module, 0o600))
	harness.Start(s.T, exec.Command("rsync", "--daemon", "--no-detach", "--config", config,
		"--address", "127.0.0.1", "--port", portOf(s.T, s.rsyncListener)))
	s.Await("rsync listens", func() bool {
		connection, err := net.Dial("tcp", s.rsyncListener)
		return err == nil && connection.Close() == nil
	})
}
