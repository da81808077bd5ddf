//go:build linux

package postworker

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestFlaw_OfAnUnreadableLabelFileNamesOwnerAndUser(t *testing.T) {
	needs.Root(t)
	const user = 65532
	path := t.TempDir()
	require.NoError(t, os.Chmod(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(path, postdata.FileName(0)), nil, 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(path, postdata.FileName(1)), nil, 0o600))
	require.NoError(t, syscall.Setresuid(user, user, 0))
	defer func() { require.NoError(t, syscall.Setresuid(0, 0, 0)) }()

	dir := postdata.At(path)
	announced := (&finding{flaw: withOwner(dir, postdata.CheckReadable(dir))}).copy()
	require.EqualValues(t, errclass.Permission, announced.FlawClass)
	require.Contains(t, announced.Flaw, "postdata_1.bin belongs to user 0 and has mode 600")
	require.Contains(t, announced.Flaw, "runs as user 65532")
}

func TestPermission_NamesTheMountOptionOnlyInAContainerUnderSELinux(t *testing.T) {
	adviceFor := func(context string) string {
		return selinuxAdvice(fstest.MapFS{"proc/self/attr/current": {Data: []byte(context)}})
	}
	require.Contains(t, adviceFor("system_u:system_r:container_t:s0:c12,c345\x00"), "container_file_t")
	require.Empty(t, adviceFor("system_u:system_r:unconfined_service_t:s0\x00"))
	require.Empty(t, adviceFor("cri-containerd.apparmor.d (enforce)\n"))
	require.Empty(t, selinuxAdvice(fstest.MapFS{}))
}
