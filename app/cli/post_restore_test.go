package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/post"
)

func TestPostInit_RestoresMetadataFromLabels(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	id, commitment := strings.Repeat("11", 32), strings.Repeat("ab", 32)
	init := func(more ...string) (int, string, string) {
		return postRun(t, append([]string{"init", "--dir", dir, "--preset", "fastnet"}, more...)...)
	}
	all := []string{"--id", id, "--commitment", commitment, "--num-units", "2"}
	code, stdout, stderr := init(append(all, "--max-file-size", "2048", "--to-file", "0")...)
	require.Equal(t, exitOK, code, stderr)
	require.Contains(t, stdout, "is incomplete: 1 of 2 label files")
	require.Contains(t, stdout, "starting with postdata_1.bin")
	require.NotContains(t, stdout, "holds 2 units")
	code, stdout, stderr = init()
	require.Equal(t, exitOK, code, stderr)
	require.Contains(t, stdout, "holds 2 units")

	path := filepath.Join(dir, post.MetadataFile)
	want, err := postdata.LoadMetadata(postdata.At(dir))
	require.NoError(t, err)
	labels := func() (all string) {
		for k := range uint64(2) {
			raw, err := os.ReadFile(filepath.Join(dir, postdata.FileName(k)))
			require.NoError(t, err)
			all += string(raw)
		}
		return all
	}
	before := labels()
	for name, spoil := range map[string]func() error{
		"missing": func() error { return os.Remove(path) },
		"emptied": func() error { return os.WriteFile(path, nil, 0o600) },
		"torn":    func() error { return os.WriteFile(path, []byte(`{"NodeId": "a`), 0o600) },
	} {
		require.NoError(t, spoil(), name)
		code, _, stderr = init("--num-units", "2")
		require.Equal(t, exitError, code, name)
		require.Contains(t, stderr, "postdata_metadata.json is missing or damaged", name)
		code, _, stderr = init("--id", id, "--commitment", id, "--num-units", "2")
		require.Equal(t, exitError, code, name)
		require.Contains(t, stderr, "were not made with these parameters", name)
		require.True(t, postdata.Unreadable(postdata.At(dir)), name)
		code, stdout, stderr = init(all...)
		require.Equal(t, exitOK, code, stderr)
		require.Contains(t, stdout, "restored postdata_metadata.json", name)
		got, err := postdata.LoadMetadata(postdata.At(dir))
		require.NoError(t, err)
		require.Equal(t, want, got, name)
		require.Equal(t, before, labels(), name)
	}

	// Metadata of a smaller directory does not cost labels.
	small := *want
	small.NumUnits = 1
	require.NoError(t, posttest.SaveMetadata(dir, &small))
	code, _, stderr = init()
	require.Equal(t, exitError, code)
	require.Contains(t, stderr, "postdata_1.bin")
	require.Equal(t, before, labels())
}
