package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// commandsOf020 are all commands of release 0.2.0 that do something, by their nouns.
var commandsOf020 = map[string]string{
	"": "certifier gpu-worker k2pow migrate nats-accounts nats-server plan post-service postcli replay run " +
		"standalone storage-worker testnet version wait",
	"certifier":  "generate-keys",
	"completion": "bash fish powershell zsh",
	"config":     "check diff print",
	"gpu-worker": "certs",
	"identity":   "check-data create export import info initialize list pack resume schedule units",
	"network":    "create",
	"node": "audit coinbase coinbases data disks drain forecast log-level schedules start status stop test-webhook " +
		"work",
	"post":     "bench flags info init merge nonce prove providers repair reset verify",
	"snapshot": "discard export import",
	"testnet":  "add attach compare heal kill partition start status stop",
	"wallet":   "address balance create drain send show spawn",
}

func TestFormerNames_EveryCommandOf020IsFound(t *testing.T) {
	root := Commands(io.Discard)
	for noun, verbs := range commandsOf020 {
		for verb := range strings.FieldsSeq(verbs) {
			line := strings.Fields(noun + " " + verb)
			found, rest, err := root.Find(withPresentName(new(terminal.UI), line))
			require.NoError(t, err, line)
			require.Empty(t, rest, line)
			require.False(t, command.IsParent(found), line)
		}
	}
}

func TestFormerNames_KeepTheirFlagsAndArguments(t *testing.T) {
	for line, expected := range map[string]string{
		"-d node node -o json status":           "status",
		"node coinbase ADDRESS a.key -d status": "reward set-coinbase",
		"--data-dir migrate migrate":            "node migrate",
		"gpu-worker --certs certs":              "run gpu-worker",
		"gpu-worker certs certs":                "config generate gpu-certs",
		"certifier --config=c.json":             "run certifier",
		"certifier -c c.json generate-keys":     "config generate certifier-key",
		"snapshot -d dir export a.zst":          "node snapshot export",
		"postcli -datadir wait -numUnits 4":     "post postcli",
		"storage-worker host:1 --disk d1=/mnt":  "run storage-worker",
		"wallet show --full":                    "wallet show",
		"identity pack old --output farm.json":  "identity pack",
		"network create --name a -o dir":        "network create",
		// These values are also former names, or commands of run.
		"--smeshing-start -d migrate -c plan": "run",
		"run --smeshing-start -d k2pow":       "run",
		"identity info replay":                "identity info",
	} {
		require.Equal(t, "smeshery "+expected, commandOf(t, strings.Fields(line)...), line)
	}
	require.Contains(t, commandsOf(t)(exitOK, "help", "node", "work"), "Usage: smeshery worker tasks")
}

func TestFormerNames_OnlyAPersonGetsAHint(t *testing.T) {
	const hint = `note: "certifier generate-keys" is now "smeshery config generate certifier-key"` + "\n"
	for isTerminal, expected := range map[bool]string{true: hint, false: ""} {
		var stdout, stderr strings.Builder
		ui := &terminal.UI{Stdout: &stdout, Stderr: &stderr, Live: isTerminal}
		require.Zero(t, run(t.Context(), ui, []string{"certifier", "generate-keys"}))
		require.Equal(t, expected, stderr.String())
		require.Regexp(t, `^\{"public_key".*\}\n$`, stdout.String())
	}
}

func TestFormerNames_AreNotInTheTreeButInTheGuide(t *testing.T) {
	guide, err := os.ReadFile("../../docs/operations/upgrading.md")
	require.NoError(t, err)
	for former, present := range formerNames {
		_, unknownWords, _ := Commands(io.Discard).Find(strings.Fields(former))
		require.NotEmpty(t, unknownWords, "help and completion would show %s", former)
		row := fmt.Sprintf("| `%s` | `%s` |", former, present)
		require.True(t, strings.Contains(string(guide), row), "upgrading.md lacks %s", row)
	}
}
