package cli

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
)

// prepared creates the data directory of a network that has not started.
func prepared(t *testing.T, dir string) network.Params {
	cfg, _, err := config.Resolve(config.Input{Preset: "standalone", Optional: true, Args: []string{"--data-dir", dir}})
	require.NoError(t, err)
	d, err := datadir.Prepare(cfg, time.Now(), rand.Reader)
	require.NoError(t, err)
	d.Close()
	params, err := d.Config.Params()
	require.NoError(t, err)
	return params
}

func TestIdentityImport_FromGoSpacemesh(t *testing.T) {
	needs.Time(t)
	dir := place(t)
	params := prepared(t, dir)
	existing, err := keyfile.Load(filepath.Join(dir, keyfile.Dir))
	require.NoError(t, err)
	old, key, postDir := historytest.FormerNode(t, &params, existing[0].Name)
	identity := func(want int, args ...string) string {
		t.Helper()
		out := new(output)
		code := run(t.Context(), &terminal.UI{Stdout: out, Stderr: out},
			append([]string{"identity"}, append(args, "--data-dir", dir)...))
		require.Equal(t, want, code, out)
		return out.String()
	}

	commandsOf(t, "--data-dir", dir)(exitOK, "node", "migrate")
	before := filesIn(t, dir)
	text := identity(exitOK, "import", old, "--post-dir", postDir, "--dry-run")
	require.Contains(t, text, "published in epoch 3 for epoch 4")
	require.Regexp(t, `signed +1 atx\n`, text)
	require.Regexp(t, `PoST data +`+postDir+`: 1 unit, .*; used in place\ndry run: nothing was changed`, text)
	require.Equal(t, before, filesIn(t, dir))

	// While a process has the databases open, an import is refused.
	f, err := os.Open(filepath.Join(old, gospacemesh.LocalFile))
	require.NoError(t, err)
	holder := exec.CommandContext(t.Context(), "cat")
	holder.ExtraFiles = []*os.File{f}
	in, err := holder.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, holder.Start())
	require.NoError(t, f.Close())
	require.Contains(t, identity(exitError, "import", old), "stop the old node first")
	require.Equal(t, before, filesIn(t, dir))
	require.NoError(t, in.Close())
	require.NoError(t, holder.Wait())
	text = identity(exitOK, "import", old, "--post-dir", postDir, "--yes")
	require.Contains(t, text, "copied 1 ATXs")
	require.Contains(t, text, "imported 1 identity")
	require.Equal(t, []string{existing[0].Name + ".moved"}, filesIn(t, filepath.Join(old, keyfile.Dir)))

	require.Contains(t, identity(exitOK, "import", old, "--post-dir", postDir, "--rename-keys", "--yes"),
		"to *.key.moved")
	found, err := keyfile.Load(filepath.Join(dir, keyfile.Dir))
	require.NoError(t, err)
	require.Len(t, found, 2, "a repeat must change nothing")
	require.Contains(t, found, existing[0])
	located, linked, err := postdata.Locate(filepath.Join(dir, "post"), key.NodeID())
	require.NoError(t, err)
	require.True(t, linked)
	require.Equal(t, postDir, located)
	require.Contains(t, identity(exitOK, "import", old, "--dry-run"), "renamed earlier")

	file := filepath.Join(t.TempDir(), "records.json")
	require.Contains(t, identity(exitError, "export", key.NodeID().String(), file), "its signing history was imported")
	require.NoError(t, os.WriteFile(file, []byte("{}"), 0o600))
	require.Contains(t, identity(exitError, "import", file, "--dry-run"), "--dry-run applies to a go-spacemesh")
}

func TestIdentityImport_SeveralDirectories(t *testing.T) {
	t.Parallel()
	dir, params := t.TempDir(), network.Testnet()
	flags := commandsOf(t, "--preset", "testnet", "--data-dir", dir, "--rename-keys",
		"--database", storetest.URL(t, node.Schemas()...))
	command := func(code int, dirs ...string) string {
		return flags(code, append([]string{"identity", "import", "--yes"}, dirs...)...)
	}
	first, key, _ := historytest.FormerNode(t, &params, keyfile.LocalName)
	second := t.TempDir()
	historytest.WriteNode(t, second, params.Genesis, keyfile.Identity{Name: "copy.key", Key: key},
		keyfile.Identity{Name: keyfile.LocalName, Key: signing.NewKey([32]byte{8})})
	foreign, _, _ := historytest.FormerNode(t, new(network.Mainnet()), keyfile.LocalName)

	require.Contains(t, command(exitError, second, first, foreign), "another network")
	require.Contains(t, command(exitError, first, first+"/."), "listed twice")
	require.Empty(t, filesIn(t, dir))

	text := command(exitOK, second, first)
	require.Regexp(t, `also in +`+second+`.*\n(?s:.*)signed +1 atx\n`, text)
	require.Contains(t, text, "imported 2 identities")
	require.Equal(t, []string{"local-2.key", "local.key", "signing"}, filesIn(t, filepath.Join(dir, keyfile.Dir)))
	require.Equal(t, []string{"copy.key.moved", "local.key.moved"}, filesIn(t, filepath.Join(second, keyfile.Dir)))
	require.Equal(t, []string{"local.key.moved"}, filesIn(t, filepath.Join(first, keyfile.Dir)))
}

func TestIdentityImport_WritesNothingToADiskWithTheData(t *testing.T) {
	needs.Time(t)
	dir := place(t)
	params := prepared(t, dir)
	command := commandsOf(t, "--data-dir", dir)
	command(exitOK, "node", "migrate")
	old, _, postDir := historytest.FormerNode(t, &params, keyfile.LocalName)
	before := filesIn(t, postDir)
	command(exitOK, "identity", "import", "--yes", old, "--post-dir", postDir, "--disk", postDir)
	require.Equal(t, before, filesIn(t, postDir))
}

// --post=move moves PoST data; --post=leave leaves it to a post-service.
func TestIdentityImport_PostData(t *testing.T) {
	needs.Time(t)
	for _, where := range []string{"move", "leave"} {
		t.Run(where, func(t *testing.T) {
			dir := place(t)
			params := prepared(t, dir)
			commandsOf(t, "--data-dir", dir)(exitOK, "node", "migrate")
			old, key, postDir := historytest.FormerNode(t, &params, keyfile.LocalName)
			out := new(output)
			code := run(t.Context(), &terminal.UI{Stdout: out, Stderr: out}, []string{
				"identity", "import", "--yes", old, "--post-dir", postDir, "--post", where, "--data-dir", dir,
			})
			require.Equal(t, exitOK, code, out)
			moved := filepath.Join(dir, "post", key.NodeID().String(), postdata.FileName(0))
			if where == "move" {
				require.FileExists(t, moved)
				require.NoFileExists(t, filepath.Join(postDir, postdata.FileName(0)))
			} else {
				require.NoFileExists(t, moved)
				require.FileExists(t, filepath.Join(postDir, postdata.FileName(0)))
			}
		})
	}
}

// The first start would validate the copied ATXs with other parameters, and so prove the identity malicious itself.
func TestIdentityImport_PinsANewDirectory(t *testing.T) {
	needs.Time(t)
	dir, params := place(t), network.Testnet()
	old, _, _ := historytest.FormerNode(t, &params, "local.key")
	command := commandsOf(t, "--data-dir", dir)
	command(exitOK, "node", "migrate")
	command(exitOK, "identity", "import", old, "--preset", "testnet", "--yes")
	require.Contains(t, command(exitError, "config", "check", "--preset", "testnet", "--post-k1", "25"), "post-k1")
}
