package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

func TestAlign_FitsAndLosesNoWarning(t *testing.T) {
	note := strings.Repeat("the disk of this identity has failed, ", 5) + "END"
	var text strings.Builder
	render.Identities(&text, &pb.ListIdentitiesResponse{Identities: []*pb.Identity{
		{Name: "identity-0001.key", Id: "0123456789", Note: note}, {Name: "b.key"},
	}})
	render.Disks(&text, &pb.Work{Disks: []*pb.Disk{{Place: "rack1:d1", Device: "/dev/sda1", Error: note}}})
	render.Tasks(&text, []*pb.Task{{Kind: "proof", IdentityName: "b.key", Error: note}})
	terminal.Row(&text, "critical", note)
	for width := 40; width < 400; width++ {
		fitted := terminal.Align(text.String(), width)
		requireWidth(t, fitted, width)
		require.Equal(t, 4, strings.Count(fitted, "END"), fitted)
	}
	require.Regexp(t, `^name .* state .* note\n(?s:.*)-o wide`, terminal.Align(text.String(), 80))
	require.Equal(t, 4, strings.Count(terminal.Align(text.String(), 0), note), "scripts read one line for a row")
}
