package problems_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

func TestTree_NamesOnlyProblemsAndHasNoCycle(t *testing.T) {
	for _, p := range problems.All() {
		for _, name := range p.CanCause {
			require.NotNil(t, problems.Named(name), "%s can cause %s", p.Name, name)
		}
	}
	for _, p := range problems.All() {
		for _, name := range p.CanCause { // all problems of a cycle have the same causes
			require.Negative(t, problems.CausesFirst(p, problems.Named(name)), "%s and %s", p.Name, name)
		}
	}
}

func TestTree_LastingWarningsExplainLittle(t *testing.T) {
	explains := func(cause, consequence string) bool {
		return problems.Named(cause).Explains(problems.Named(consequence))
	}
	require.True(t, explains("BeaconAtRisk", "BeaconMissing"))
	require.False(t, explains("BeaconAtRisk", "LayersBehind"))
	require.False(t, explains("CertificateExpiring", "ATXMissed"))
	require.True(t, explains("PoetFailing", "ATXMissed"))
	require.False(t, explains("PoetFailing", "EligibilitiesLost"))
}

func TestCatalogue_TransientProblemsHaveADelay(t *testing.T) {
	for _, p := range problems.All() {
		require.False(t, p.Transient && p.For == 0, p.Name)
	}
}

// A message that is renamed must not cost a problem its error.
func TestCatalogue_LogsExist(t *testing.T) {
	var sources strings.Builder
	for _, dir := range []string{"app/node", "internal/platform", "internal/post", "services"} {
		err := filepath.WalkDir(filepath.Join("../../..", dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			source, err := os.ReadFile(path)
			sources.Write(source)
			return err
		})
		require.NoError(t, err)
	}
	for _, p := range problems.All() {
		for _, message := range p.Logs {
			require.True(t, strings.Contains(sources.String(), "("+strconv.Quote(message)), "%s: %s", p.Name, message)
		}
	}
}
