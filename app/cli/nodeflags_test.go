package cli

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
)

// commandOf returns the command that a command line selects, after that has parsed its flags.
func commandOf(t *testing.T, args ...string) string {
	t.Helper()
	root := Commands(io.Discard)
	completed, err := withRunCommand(root, args)
	require.NoError(t, err, args)
	found, flags, err := root.Find(withTwoDashes(root, completed))
	require.NoError(t, err, args)
	require.NoError(t, found.ParseFlags(flags), args)
	return found.CommandPath()
}

func TestGoSpacemesh_CommandLinesRunANode(t *testing.T) {
	for _, line := range []string{
		"--preset=standalone",
		"-p standalone",
		"-pstandalone -dnode",
		"--config config.json --listen /ip4/0.0.0.0/tcp/7513 -d ./sm_data",
		"--listen=/ip4/0.0.0.0/tcp/7513 --data-folder=./sm_data -c=config.json",
		"--smeshing-start --smeshing-opts-datadir post -c config.json --grpc-json-listener 127.0.0.1:9071",
		// These values are also the names of commands.
		"--metrics --preset testnet",
		"run --smeshing-start -d k2pow",
		"--smeshing-start -d node -c config",
	} {
		require.Equal(t, "smeshery run", commandOf(t, strings.Fields(line)...), line)
	}
}

func TestGoSpacemesh_EveryFlagMayComeFirst(t *testing.T) {
	root, flags := Commands(io.Discard), config.Flags()
	for _, setting := range config.Table() {
		if setting.Flag == "" {
			continue
		}
		lines := [][]string{{"--" + setting.Flag + "=node"}, {"--" + setting.Flag, "node"}}
		if isSwitch := flags.Lookup(setting.Flag).NoOptDefVal != ""; isSwitch {
			lines[1] = []string{"--" + setting.Flag}
		}
		for _, line := range lines {
			line = append(line, "-p", "testnet")
			completed, err := withRunCommand(root, line)
			require.NoError(t, err, line)
			require.Equal(t, append([]string{"run"}, line...), completed)
		}
	}
}

func TestFlags_MayStillPrecedeACommand(t *testing.T) {
	require.Equal(t, "smeshery status", commandOf(t, "-d", "dir", "-o", "json", "status"))
	require.Equal(t, "smeshery config print", commandOf(t, "--preset=fastnet", "config", "print"))
}

func TestMistakes_StartNoNode(t *testing.T) {
	home := emptyMachine(t)
	for line, expected := range map[string]string{
		"":                                "Usage: smeshery COMMAND",
		"--":                              "Usage: smeshery COMMAND",
		"--presett=standalone":            "smeshery: unknown flag: --presett",
		"-d node":                         "the command is missing",
		"--config=":                       "the command is missing",
		"--preset":                        "flag needs an argument: --preset",
		"--preset=standalone --lisen x":   "unknown flag: --lisen",
		"--preset=standalone nod status":  `unknown command "nod"; did you mean node?`,
		"-p standalone --metrics false":   `unknown command "false"`,
		"standalon --preset=standalone":   "unknown",
		"-p standalone --metrics-port=no": `invalid argument "no"`,
	} {
		require.Contains(t, commandsOf(t)(exitError, strings.Fields(line)...), expected, line)
	}
	require.Contains(t, commandsOf(t)(exitOK, "--help"), "Usage: smeshery COMMAND")
	require.Contains(t, commandsOf(t)(exitOK, "--preset=standalone", "--help"), "Usage: smeshery run")
	require.Empty(t, filesIn(t, home))
}
