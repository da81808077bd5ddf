package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/app/config"
)

func TestHelp_HasEveryFlagWithAnEffect(t *testing.T) {
	var out strings.Builder
	require.Zero(t, run(t.Context(), &env{stdout: &out, stderr: &out}, []string{"run", "--help"}))
	for _, s := range config.Table() {
		if name, _, _ := s.Names(); name != "" {
			listed := regexp.MustCompile(`(?m)^ +(-\w, )?--` + name + ` `).MatchString(out.String())
			require.Equal(t, s.Kind != config.Unused, listed, name)
		}
	}
	require.Contains(t, out.String(), "(default /ip4/0.0.0.0/tcp/7513)")
}
