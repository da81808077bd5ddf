package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
)

func TestOutput_AFormatIsNoPathForKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, format := range []string{"json", "wide"} {
		command := commandsOf(t, "--name", "demo", "-o", format)
		require.Contains(t, command(exitError, "identity", "pack", "old"), "not a format")
		require.Contains(t, command(exitError, "network", "create"), "not a format")
	}
	require.Empty(t, filesIn(t, "."))
}

func TestStatus_NodeWithoutIdentitiesDoesNotSmesh(t *testing.T) {
	for n, expected := range []string{"smeshing\tfalse, no identities", "smeshing\ttrue"} {
		var out strings.Builder
		render.Status(&out, &pb.Status{Smeshing: true, Totals: &pb.Totals{Identities: uint32(n)}})
		require.Contains(t, out.String(), expected)
	}
}
