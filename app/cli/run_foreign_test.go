package cli

import (
	"crypto/sha256"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
)

const realCases = "../../testdata/go-spacemesh"

// hashes returns the hashes of all files below a directory.
func hashes(t *testing.T, dir string) map[string][32]byte {
	all := make(map[string][32]byte)
	require.NoError(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		content, _ := os.ReadFile(path) // none for a directory
		all[path] = sha256.Sum256(content)
		return err
	}))
	return all
}

// printed returns the arguments of the commands in a text, as a shell reads them.
func printed(t *testing.T, text string) (commands [][]string) {
	for _, line := range regexp.MustCompile(`(?m)^  smeshery (.*)$`).FindAllStringSubmatch(text, -1) {
		out, err := exec.Command("sh", "-c", `printf '%s\n' `+line[1]).Output()
		require.NoError(t, err)
		commands = append(commands, strings.Split(strings.TrimSpace(string(out)), "\n"))
	}
	return commands
}

func TestRun_PrintsTheCommandsThatImportARealNode(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	old, command := place(t)+"'s old", commandsOf(t)
	historytest.RealNode(t, realCases, old)
	before := hashes(t, old)
	commands := printed(t, command(exitError, "run", "-d", old, "-c", realCases+"/config.json"))
	require.Equal(t, before, hashes(t, old))
	require.Len(t, commands, 3)

	command(exitOK, commands[0]...)
	require.Contains(t, command(exitError, commands[1]...), "not confirmed; nothing was changed")
	text := command(exitOK, append(commands[1], "--yes")...)
	require.Regexp(t, `signed +31 atx, 119 ballot, 5 certify\n`, text)
	require.Contains(t, text, "used in place")
	require.Contains(t, text, "imported 1 identity")
	require.NotContains(t, text, "missing")
	backups, _ := filepath.Glob(filepath.Join(old+"-smeshery", keyfile.Dir, "signing", "c8f47600*.json"))
	require.Len(t, backups, 1)
	require.Regexp(t, `"post_rules":".*7fffffff`, logged(t, backups[0]), "they must move on with the key")
	key := filepath.Join(old, keyfile.Dir, keyfile.LocalName)
	before[key+".moved"] = before[key]
	delete(before, key)
	after := hashes(t, old)
	maps.DeleteFunc(after, func(path string, _ [32]byte) bool { return strings.HasSuffix(path, "-shm") }) // SQLite's
	require.Equal(t, before, after)
}

func TestRun_RefusesKeysOfGoSpacemesh(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	params := network.Testnet()
	old, _, _ := historytest.FormerNode(t, &params, keyfile.LocalName)
	linkedDir, linkedKey := t.TempDir(), t.TempDir()
	keys := filepath.Join(old, keyfile.Dir)
	require.NoError(t, os.Symlink(keys, filepath.Join(linkedDir, keyfile.Dir)))
	require.NoError(t, os.Mkdir(filepath.Join(linkedKey, keyfile.Dir), 0o700))
	require.NoError(t,
		os.Symlink(filepath.Join(keys, keyfile.LocalName), filepath.Join(linkedKey, keyfile.Dir, "a.key")))
	before := hashes(t, filepath.Dir(old))
	target := []string{"run", "--target", "activation", "--nats", "nats://127.0.0.1:1", "--database", "postgres:///a"}
	for _, dir := range []string{old, filepath.Join(old, "new", "node"), linkedDir, linkedKey} {
		command := commandsOf(t, "--data-dir", dir)
		for _, args := range [][]string{{"run"}, {"standalone"}, target} {
			require.Contains(t, strings.ReplaceAll(command(exitError, args...), "\n", " "),
				"smeshery identity import "+old+" --data-dir "+old+"-smeshery --preset=testnet ")
		}
		for _, args := range [][]string{{"node", "migrate"}, {"identity", "create"}, {"identity", "import", old}} {
			require.Contains(t, command(exitError, args...), old+" is the data directory of a go-spacemesh node")
		}
	}
	require.Equal(t, before, hashes(t, filepath.Dir(old)))

	params.Genesis.ExtraData = "private"
	old, _, _ = historytest.FormerNode(t, &params, keyfile.LocalName)
	require.Contains(t, commandsOf(t)(exitError, "run", "--data-dir", old), "FILE is that node's config file")
}

func TestRun_PrintsTheImportForAnExternalDatabase(t *testing.T) {
	t.Parallel()
	params, command := network.Testnet(), commandsOf(t)
	old, _, postDir := historytest.FormerNode(t, &params, keyfile.LocalName)
	url := storetest.Services(t, storetest.URL(t, node.Schemas()...))
	commands := printed(t, command(exitError, "run", "-p", "testnet", "--data-dir", old, "--post-dir", postDir,
		"--target", "activation", "--nats", "nats://127.0.0.1:1", "--database", url))
	require.Len(t, commands, 2)
	text := command(exitOK, append(commands[0], "--yes")...)
	require.Contains(t, text, "imported 1 identity")
	require.Contains(t, text, postDir+": 1 unit")
	require.Contains(t, commands[1], "--database="+url)
}
