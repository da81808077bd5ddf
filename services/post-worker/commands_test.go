package postworker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestAskForConfirmation_CommandCanBePasted(t *testing.T) {
	long := strings.Repeat("a", 255)
	for place, argument := range map[string]string{
		"sole:d1":           "d1",
		"sole:My Passport":  "'My Passport'",
		"rack1:$(reboot)":   "'rack1:$(reboot)'",
		"sole:-old":         "sole:-old",
		"sole:backup:2019":  "sole:backup:2019",
		"rack1:bay/" + long: "rack1:bay/" + long,
	} {
		d := &disk{at: contract.ParsePlace(place)}
		advice := d.askForConfirmation(&scan{doubt: strings.Repeat("x", maxDoubt)})
		require.True(t, strings.HasSuffix(advice, `run "smeshery disk add `+argument+`"`), advice)
		require.LessOrEqual(t, len(advice), contract.MaxReason)
	}
	require.NotContains(t, withCommand("advice", "chown 1:1 /"+long+"/"+long), "chown")
}
