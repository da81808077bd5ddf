package cli

import (
	"encoding/json"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/command"
)

// createNothing are the only commands without -o json. A new command that creates something must not be added here.
var createNothing = []string{
	// These keep running.
	"run", "standalone", "testnet", "testnet attach", "run certifier", "run gpu-worker", "run k2pow", "run nats-server",
	"run post-service", "run storage-worker", "run k2pow-worker",
	// These print a text for another program, or for a person.
	"completion", "completion bash", "completion fish", "completion powershell", "completion zsh", "help",
	"config check", "config print", "identity backup manifest", "post flags",
	// These only change or delete what exists, or wait.
	"identity resume", "node snapshot discard", "node wait", "post nonce", "post reset", "testnet heal",
	"testnet kill", "testnet partition", "testnet start", "testnet stop",
}

func TestOutput_WhateverCreatesSomethingHasJSON(t *testing.T) {
	eachCommand(t, Commands(io.Discard), func(t *testing.T, c *cobra.Command) {
		name := strings.TrimPrefix(c.CommandPath(), "smeshery ")
		if command.IsParent(c) || slices.Contains(createNothing, name) {
			return
		}
		require.NoError(t, c.ParseFlags([]string{"-o", "json"}))
		require.Equal(t, "true", c.Flag("json").Value.String())
	})
}

func TestOutput_JSONDescribesWhatWasCreated(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, expected := range map[string]string{
		"identity create a.key -d node":                             `"id": "[0-9a-f]{64}"`,
		"wallet create --file w.json --password-file " + os.DevNull: `"file": "w.json",\s+"public_keys": \[\s+"\w{64}"`,
		"network create --name demo --preset fastnet":               `"config": "demo/config.json"`,
		"config generate nats-accounts keys":                        `"authorization": ".`,
		"config generate certifier-key":                             `"secret_key"`,
	} {
		code, stdout, stderr := runLine(t, "smeshery %s -o json", line)
		require.Zero(t, code, stderr)
		require.True(t, json.Valid([]byte(stdout)), "%s: %s", line, stdout)
		require.Regexp(t, expected, stdout, line)
	}
	require.ElementsMatch(t, []string{"node", "w.json", "demo", "keys"}, filesIn(t, "."))
	require.FileExists(t, "demo/config.json")
}
