package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/post"
)

// runLine runs a command line whose first word is the program's name.
func runLine(t *testing.T, format string, values ...any) (code int, stdout, stderr string) {
	var out, err bytes.Buffer
	words := strings.Fields(fmt.Sprintf(format, values...))
	code = run(t.Context(), &terminal.UI{Stdout: &out, Stderr: &err}, Arguments(words[0], words[1:]))
	return code, out.String(), err.String()
}

func contentsOf(t *testing.T, dir string) map[string]string {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	all := make(map[string]string)
	for _, e := range entries {
		all[e.Name()] = string(contentOf(t, dir, e.Name()))
	}
	return all
}

var eightFiles = "-preset fastnet -provider 4294967295 -threads 1 -maxFileSize=1024 -numUnits 4 -id " +
	strings.Repeat("11", 32) + " -commitmentAtxId " + strings.Repeat("ab", 32)

func TestPostcli_PrintsTheNumberOfFiles(t *testing.T) {
	for _, program := range []string{"./postcli", "postcli.exe", "smeshery post", "smeshery post init"} {
		_, stdout, stderr := runLine(t, "%s -numUnits 100 -printNumFiles", program)
		require.Equal(t, "1600\n", stdout, stderr)
	}
	_, _, stderr := runLine(t, "/opt/service --threads 1")
	require.Contains(t, stderr, "--dir and --address are required")
}

func TestPostcli_RunsShareADirectory(t *testing.T) {
	needs.Time(t)
	whole, parts := t.TempDir(), filepath.Join(t.TempDir(), "new")
	code, _, stderr := runLine(t, "postcli -datadir %s %s -toFile -1", whole, eightFiles)
	require.Equal(t, exitOK, code, stderr)
	var runs sync.WaitGroup
	for k := range 8 {
		runs.Go(func() {
			code, _, stderr := runLine(t, "postcli -datadir %s %s -fromFile %d -toFile %[3]d", parts, eightFiles, k)
			assert.Equal(t, exitOK, code, stderr)
		})
	}
	runs.Wait()
	require.Equal(t, contentsOf(t, whole), contentsOf(t, parts))
	code, stdout, stderr := runLine(t, "postcli -datadir %s -scryptN 2 -verify -fraction 100", parts)
	require.Equal(t, exitOK, code, stdout, stderr)
}

func TestPost_AsksBeforeLabelsAreLost(t *testing.T) {
	needs.Time(t)
	for command, statement := range map[string]string{
		"smeshery post init --preset fastnet --num-units 2": "4.0 KiB of labels (in 4 files, postdata_4.bin to",
		"smeshery post repair --preset fastnet":             "postdata_1.bin: 1 of 1 checked labels are wrong",
		"smeshery post reset":                               "8.0 KiB of labels",
		"postcli -reset":                                    "the 4 units of identity 1111",
	} {
		t.Run(command, func(t *testing.T) {
			dir := t.TempDir()
			runLine(t, "postcli -datadir %s %s", dir, eightFiles)
			require.NoError(t, os.WriteFile(filepath.Join(dir, postdata.FileName(1)), make([]byte, 1024), 0o600))
			before := contentsOf(t, dir)
			code, _, stderr := runLine(t, "%s --dir %s", command, dir)
			require.Equal(t, exitError, code, command)
			require.Contains(t, stderr, statement)
			require.Equal(t, before, contentsOf(t, dir), command)
			code, _, stderr = runLine(t, "%s --dir %s -yes", command, dir)
			require.Equal(t, exitOK, code, stderr)
			require.NotEqual(t, before, contentsOf(t, dir), command)
		})
	}
}

func TestPostInit_AsksBeforeDataThatTheNetworkRejects(t *testing.T) {
	needs.Time(t)
	for _, flag := range []string{"-numUnits 5", "-labelsPerUnit 64", "-scryptN 4"} {
		dir := filepath.Join(t.TempDir(), "new")
		_, _, stderr := runLine(t, "postcli -datadir %s %s %s", dir, eightFiles, flag)
		require.Contains(t, stderr, "fastnet rejects this data")
		require.NoDirExists(t, dir)
		for _, yes := range []string{"-yes", ""} { // a run is resumed without a question
			code, _, stderr := runLine(t, "postcli -datadir %s %s %s %s", dir, eightFiles, flag, yes)
			require.Equal(t, exitOK, code, stderr)
		}
	}
	for flags, expected := range map[string]string{"-id= -toFile 1": "need --id", "-maxFileSize 1030": "multiple"} {
		dir := filepath.Join(t.TempDir(), "new")
		_, _, stderr := runLine(t, "postcli -datadir %s %s %s -yes", dir, eightFiles, flags)
		require.Contains(t, stderr, expected)
		require.NoDirExists(t, dir)
	}
}

func TestPostInit_ReadsALostNonce(t *testing.T) {
	dir := t.TempDir()
	runLine(t, "postcli -datadir %s %s", dir, eightFiles)
	before := contentsOf(t, dir)
	m, err := post.ParseMetadata([]byte(before[post.MetadataFile]))
	require.NoError(t, err)
	m.Nonce, m.NonceValue = nil, nil
	require.NoError(t, posttest.SaveMetadata(dir, m))
	runLine(t, "postcli -datadir %s %s", dir, eightFiles)
	require.Equal(t, before, contentsOf(t, dir))
}
