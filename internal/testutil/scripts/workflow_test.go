package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

var makeCommand = regexp.MustCompile(`(?m)^[^#\n]*?\b(make .*)$`)

func makeCommands(t *testing.T, file string) (commands []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", file))
	require.NoError(t, err)
	for _, m := range makeCommand.FindAllSubmatch(text, -1) {
		commands = append(commands, string(m[1]))
	}
	require.NotEmpty(t, commands, file)
	return commands
}

// Jobs may repeat a command, such as make setup.
func TestWorkflow_RunsTheTargetsOfCI(t *testing.T) {
	script, workflow := makeCommands(t, ".ci/run"), makeCommands(t, ".github/workflows/ci.yml")
	require.Subset(t, workflow, script)
	require.Subset(t, script, workflow)
}
