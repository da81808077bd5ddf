package proving

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// An attacker deletes data over the API, and has it initialized in another directory, through a
// link or an option of the API, to overwrite a file of the node's user.
func TestPostData_StaysInItsDirectories(t *testing.T) {
	needs.Suite(t)
	s := harness.NewStandalone(t)
	s.Start()
	smesher := v1.NewSmesherServiceClient(s.Operator())
	var dir string
	require.Eventually(t, func() bool {
		found, _ := filepath.Glob(filepath.Join(s.Dir, "post", "*", "postdata_0.bin"))
		if len(found) == 1 {
			dir = filepath.Dir(found[0])
		}
		return len(found) == 1
	}, time.Minute, 50*time.Millisecond)
	var err error
	require.Eventually(t, func() bool {
		_, err = smesher.StopSmeshing(t.Context(), &v1.StopSmeshingRequest{DeleteFiles: true})
		return err == nil
	}, time.Minute, 100*time.Millisecond, "%v", err)
	require.NoDirExists(t, dir)

	others := t.TempDir()
	secret := filepath.Join(others, "postdata_0.bin")
	require.NoError(t, os.WriteFile(secret, []byte("a secret"), 0o600))
	require.NoError(t, os.Symlink(others, dir))
	coinbase, err := smesher.Coinbase(t.Context(), &emptypb.Empty{})
	require.NoError(t, err)
	provider := uint32(0xffffffff)
	request := &v1.StartSmeshingRequest{Coinbase: coinbase.AccountId, Opts: &v1.PostSetupOpts{
		DataDir: others, NumUnits: 1, MaxFileSize: 4096, ProviderId: &provider,
	}}
	_, err = smesher.StartSmeshing(t.Context(), request)
	require.ErrorContains(t, err, "--disk")
	since := len(s.Logged())
	request.Opts = nil
	_, err = smesher.StartSmeshing(t.Context(), request)
	require.NoError(t, err)
	s.AwaitLog(since, dir+" is a link")

	raw, err := os.ReadFile(secret)
	require.NoError(t, err)
	require.Equal(t, "a secret", string(raw))
	entries, err := os.ReadDir(others)
	require.NoError(t, err)
	require.Len(t, entries, 1)
}
