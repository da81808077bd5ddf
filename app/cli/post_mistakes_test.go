package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
)

// fourFiles returns a directory with the data of fastnet.
func fourFiles(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "data")
	code, _, stderr := postRun(t, "init", "--dir", dir, "--preset", "fastnet", "--num-units", "2", "--commitment",
		strings.Repeat("ab", 32), "--max-file-size", "1024")
	require.Equal(t, exitOK, code, stderr)
	return dir
}

func TestPost_WrongFlagsChangeNoData(t *testing.T) {
	dir := fourFiles(t)
	for command, expected := range map[string]string{
		"repair":                                            "scrypt N 2, not 8192",
		"verify":                                            "scrypt N 2, not 8192",
		"init --preset fastnet --scrypt-n 4":                "scrypt N 2, not 4",
		"init --preset fastnet --scrypt-n 3":                "--scrypt-n",
		"verify --preset fastnet --percent NaN":             "--percent",
		"verify --preset fastnet --percent 0":               "--percent",
		"verify --preset fastnet --from-file 4":             "files 0 to 3",
		"repair --preset fastnet --to-file -2":              "--to-file",
		"repair --preset fastnet --from-file 4":             "files 0 to 3",
		"repair --preset fastnet --from-file 2 --to-file 1": "files 0 to 3",
	} {
		t.Run(command, func(t *testing.T) {
			code, _, stderr := postRun(t, append(strings.Fields(command), "--dir", dir)...)
			require.Equal(t, exitError, code, command)
			require.Contains(t, stderr, expected, command)
		})
	}
	code, stdout, _ := postRun(t, "verify", "--dir", dir, "--preset", "fastnet", "--percent", "100")
	require.Equal(t, exitOK, code, stdout)
}

// The default percentage of a small file is less than a label.
func TestPostVerify_FindsWrongSizes(t *testing.T) {
	for _, size := range []int64{1000, 1027} {
		dir := fourFiles(t)
		require.NoError(t, os.Truncate(filepath.Join(dir, postdata.FileName(1)), size))
		code, stdout, _ := postRun(t, "verify", "--dir", dir, "--preset", "fastnet")
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, postdata.FileName(1))
	}
}

func TestPostRepair_FindsTheCostWithoutTheFirstFiles(t *testing.T) {
	dir := fourFiles(t)
	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(0))))
	require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(1)), make([]byte, 1024), 0o600))
	_, _, stderr := postRun(t, "repair", "--dir", dir)
	require.Contains(t, stderr, "scrypt N 2, not 8192")
}

func TestPostInit_RefusalLeavesNothing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	for _, wrong := range []string{
		"--from-file=9", "--to-file=-5", "--threads=-1", "--num-units=1", "--num-units=4294967298", "--commitment=ab",
	} {
		code, _, _ := postRun(t, "init", "--dir", dir, "--preset", "fastnet", "--num-units", "2", "--commitment",
			strings.Repeat("ab", 32), wrong)
		require.Equal(t, exitError, code, wrong)
		require.NoDirExists(t, dir, wrong)
	}
}

func TestPostVerify_FindsAWrongNonce(t *testing.T) {
	dir := fourFiles(t)
	labels, err := os.ReadFile(filepath.Join(dir, postdata.FileName(0)))
	require.NoError(t, err)
	large := slices.IndexFunc(slices.Collect(slices.Chunk(labels, post.LabelSize)), func(label []byte) bool {
		return label[0] > 0x40
	})
	path := filepath.Join(dir, post.MetadataFile)
	meta, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path,
		regexp.MustCompile(`"Nonce": ?\d+`).ReplaceAll(meta, fmt.Appendf(nil, `"Nonce":%d`, large)), 0o600))
	for _, command := range [][]string{{"verify", "--preset", "fastnet"}, {"info"}} {
		code, stdout, _ := postRun(t, append(command, "--dir", dir)...)
		require.Equal(t, exitDifferent, code)
		require.Contains(t, stdout, "run post nonce")
	}
	postRun(t, "nonce", "--dir", dir)
	code, _, stderr := postRun(t, "init", "--dir", dir, "--preset", "fastnet")
	require.Equal(t, exitOK, code, stderr)
}

func TestPost_ForeignFilesChangeNoLabels(t *testing.T) {
	needs.Time(t)
	other := fourFiles(t)
	for _, c := range []struct{ file, command, expected string }{
		{post.MetadataFile, "repair", "no label in"},
		{post.MetadataFile, "init", "no label in"},
		{postdata.FileName(2), "merge", postdata.FileName(2)},
	} {
		t.Run(c.command, func(t *testing.T) {
			dir, backup := fourFiles(t), t.TempDir()
			require.NoError(t, os.CopyFS(backup, os.DirFS(dir)))
			require.NoError(t, os.WriteFile(filepath.Join(dir, c.file), contentOf(t, other, c.file), 0o600))
			args := []string{c.command, "--dir", dir, "--preset", "fastnet"}
			if c.command == "merge" {
				args = append(args, backup)
			}
			code, _, stderr := postRun(t, args...)
			require.Equal(t, exitError, code, c.command)
			require.Contains(t, stderr, c.expected)
			require.Equal(t, contentOf(t, backup, postdata.FileName(0)), contentOf(t, dir, postdata.FileName(0)))
		})
	}
}

func contentOf(t *testing.T, dir, name string) []byte {
	content, err := os.ReadFile(filepath.Join(dir, name))
	require.NoError(t, err)
	return content
}

func TestPostNonce_IgnoresLostSectors(t *testing.T) {
	dir := fourFiles(t)
	before, err := postdata.LoadMetadata(postdata.At(dir))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName((*before.Nonce/64+1)%4)),
		make([]byte, 1024), 0o600))
	postRun(t, "nonce", "--dir", dir)
	after, err := postdata.LoadMetadata(postdata.At(dir))
	require.NoError(t, err)
	require.Equal(t, before, after)
}

func TestPostNonce_InSomeFilesKeepsAValidOne(t *testing.T) {
	dir := fourFiles(t)
	before := contentOf(t, dir, post.MetadataFile)
	for _, file := range []string{"0", "1", "2", "3"} {
		code, _, stderr := postRun(t, "nonce", "--dir", dir, "--from-file", file, "--to-file", file)
		require.Equal(t, exitOK, code, stderr)
		require.Equal(t, before, contentOf(t, dir, post.MetadataFile))
	}
}

func TestPost_OversizedFileIsNoSuccess(t *testing.T) {
	dir, other := fourFiles(t), t.TempDir()
	require.NoError(t, os.CopyFS(other, os.DirFS(dir)))
	require.NoError(t, os.Truncate(filepath.Join(dir, postdata.FileName(1)), 2048))
	for _, command := range [][]string{{"repair"}, {"merge", other}} {
		code, _, stderr := postRun(t, append(command, "--dir", dir, "--preset", "fastnet")...)
		require.Equal(t, exitError, code, command[0])
		require.Contains(t, stderr, "size is 2048")
	}
}

func TestPostVerify_ChecksAPart(t *testing.T) {
	dir := fourFiles(t)
	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(0))))
	require.NoError(t, os.Truncate(filepath.Join(dir, postdata.FileName(3)), 1000))
	for part, expected := range map[string]int{
		"": exitDifferent, "--from-file 1 --to-file 2": exitOK, "--from-file 1 --to-file -1": exitDifferent,
	} {
		code, _, _ := postRun(t,
			append([]string{"verify", "--dir", dir, "--preset", "fastnet"}, strings.Fields(part)...)...)
		require.Equal(t, expected, code, part)
	}
}

func TestPostInit_DoesNotShrinkTheDataOfANode(t *testing.T) {
	dir := fourFiles(t)
	require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(dir), postdata.SecretFile), []byte("secret"), 0o600))
	code, _, stderr := postRun(t, "init", "--dir", dir, "--preset", "fastnet", "--num-units", "1", "--yes")
	require.NotEqual(t, exitOK, code)
	require.Contains(t, stderr, "smeshery identity units")
	require.FileExists(t, filepath.Join(dir, postdata.FileName(3)))
}
