package problems_test

import (
	"os"
	"regexp"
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

func TestCatalogue_HasEachCodeOfAProcess(t *testing.T) {
	source, err := os.ReadFile("../../platform/health/codes.go")
	require.NoError(t, err)
	var declared, listed []string
	for _, match := range regexp.MustCompile(`Code = "(\w+)"`).FindAllSubmatch(source, -1) {
		declared = append(declared, string(match[1]))
	}
	for _, p := range problems.All() {
		if p.Code != "" {
			require.EqualValues(t, p.Name, p.Code)
			listed = append(listed, p.Name)
		}
	}
	require.ElementsMatch(t, declared, listed)
}
