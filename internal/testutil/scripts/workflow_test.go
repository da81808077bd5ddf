package scripts

import (
	"os"
	"path/filepath"
	"regexp"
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
	require.Equal(t, wordsOf(t, ".ci/run", `make --keep-going (.*) \$suite"`),
		wordsOf(t, ".github/workflows/ci.yml", `ALWAYS: '(.*)'`))
}

func TestSuites_RunEachTestInKindOnce(t *testing.T) {
	require.ElementsMatch(t, wordsOf(t, "test/e2e/kind/*_test.go", `(?m)^func (Test\w+)\(`),
		wordsOf(t, suitesFile, `(?m)^\t.*in_kind (.*)`))
}
