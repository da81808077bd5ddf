package commands

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestMember_SeesWhereRewardsAndBackupsGo(t *testing.T) {
	needs.Time(t)
	files := filepath.Join(t.TempDir(), "demo")
	harness.Stdout(t, "network", "create", "--yes", "--name", "demo", "--out", files, "--preset", "fastnet",
		"--genesis-time", "1h", "--bootnode", "127.0.0.1:1")
	key, err := age.GenerateX25519Identity()
	require.NoError(t, err)
	nas := t.TempDir()
	own := harness.ConfigFile(t, map[string]any{"smeshery": map[string]any{
		"backup-destination": nas, "backup-recipients": []string{key.Recipient().String()},
	}})
	join := []string{
		"run", "--network", filepath.Join(files, "config.json"), "--config", own, "--smeshing-start",
		"--listen", "/ip4/127.0.0.1/tcp/0", "--grpc-public-listener=", "--grpc-private-listener", "127.0.0.1:0",
		"--console-listener=", "--metrics-listener", "127.0.0.1:0",
	}
	cli := harness.CLI{T: t, DataDir: newDir(t)}
	require.Contains(t, cli.Refused(join...), "no coinbase")
	require.NoFileExists(t, filepath.Join(cli.DataDir, "wallet.json"))

	first := address.Text("stest", wire.Address{23: 1})
	node := harness.NewNode(t, cli.DataDir, append(join, "--coinbase", first)...)
	node.Start()
	node.AwaitMatch(regexp.QuoteMeta(first + " (from --coinbase)\nbackup to  " + nas + " (from " + own + ")"))
	second := address.Text("stest", wire.Address{23: 2})
	cli.Run("reward", "set-coinbase", second)
	node.Interrupt()

	// An earlier release has left its wallet in the data directory.
	cli.Run("wallet", "create", "--password-file", "/dev/null", "--file", filepath.Join(cli.DataDir, "wallet.json"))
	node = harness.NewNode(t, cli.DataDir, join...)
	node.Start()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		status, _ := cli.Try("status") // a node without peers has a problem
		status = strings.Join(strings.Fields(status), " ")
		assert.Contains(c, status, "coinbase "+second+" (from reward set-coinbase)")
		assert.Contains(c, status, "wallet.json (not in any backup)")
		assert.Contains(c, status, "backup to "+nas+" (from "+own+")")
	}, time.Minute, time.Second)
	node.Interrupt()
}
