package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestAlign_FitsAndLosesNoWarning(t *testing.T) {
	note := strings.Repeat("the disk of this identity has failed, ", 5) + "END"
	var text strings.Builder
	showIdentities(&text, &pb.ListIdentitiesResponse{Identities: []*pb.Identity{
		{Name: "identity-0001.key", Id: "0123456789", Note: note}, {Name: "b.key"},
	}})
	showDisks(&text, &pb.Work{Disks: []*pb.Disk{{Place: "rack1:d1", Device: "/dev/sda1", Error: note}}})
	showTasks(&text, []*pb.Task{{Kind: "proof", IdentityName: "b.key", Error: note}})
	printRow(&text, "critical", note)
	for width := 40; width < 400; width++ {
		fitted := align(text.String(), width)
		requireWidth(t, fitted, width)
		require.Equal(t, 4, strings.Count(fitted, "END"), fitted)
	}
	require.Regexp(t, `^name .* state .* note\n(?s:.*)-o wide`, align(text.String(), 80))
	require.Equal(t, 4, strings.Count(align(text.String(), 0), note), "scripts read one line for a row")
}
