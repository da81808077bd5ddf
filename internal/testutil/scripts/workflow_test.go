package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// wordsOf returns the words of the first group of each match in the files of the project that match a pattern.
func wordsOf(t *testing.T, pattern, expression string) (words []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(projectRoot, pattern))
	require.NoError(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(expression).FindAllStringSubmatch(string(text), -1) {
			words = append(words, regexp.MustCompile(`[\w-]+`).FindAllString(m[1], -1)...)
		}
	}
	require.NotEmpty(t, words, pattern)
	return words
}

func TestWorkflow_RunsTheTargetsOfCI(t *testing.T) {
	require.Equal(t, wordsOf(t, ".ci/run", `make --keep-going (.*) \$suite`),
		wordsOf(t, ".github/workflows/ci.yml", `ALWAYS: '(.*)'`))
}

func TestSuites_RunEachTestInKindOnce(t *testing.T) {
	const files = "test/e2e/kind/*_test.go"
	tags := wordsOf(t, files, `(?s)^//go:build !kind \|\| (\w+)\n.*\nfunc Test`)
	require.Len(t, wordsOf(t, files, `(?m)^func (Test\w+)\(`), len(tags), "each test needs a file with a suite's tag")
	slices.Sort(tags)
	require.ElementsMatch(t, slices.Compact(tags), wordsOf(t, suitesFile, `(?m)^\t.*in_kind (.*)`))
}
