package launch

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/history/historyfile"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/wire"
)

const cases = "../../testdata/go-spacemesh"

// pow is shared, because all tests verify the same proofs.
var pow = &remembered{PowHasher: oldproofs.NewPow()}

// stopped returns the options that restart the network of a real node's directory, more than a year after its end.
func stopped(t *testing.T, args ...string) (o Options, dir string) {
	dir = t.TempDir()
	historytest.RealNode(t, cases, dir)
	o = options(t, args...)
	o.Checkpoint, o.Pow = filepath.Join(dir, "state.sql"), pow
	return o, dir
}

func TestRestart_FromTheDatabaseOfARealNode(t *testing.T) {
	needs.Time(t)
	o, dir := stopped(t, "--config", cases+"/config.json")
	n, member := create(t, o)
	require.NoError(t, node.CheckDir(dir, n.Params.Genesis), "members keep their data directories")
	sum := sha256.Sum256(n.read(t, CheckpointFile))
	require.Equal(t, fmt.Sprintf("http://127.0.0.1:10020/checkpoint.json#sha256=%x", sum), member.Recovery.URI)
	require.Equal(t, n.firstEpoch()-1, n.Params.RuleVersions.StrictFrom())
	require.Zero(t, member.Beacon.RoundsNumber)
	require.Equal(t, member.Post.K2, member.Post.K3)
	require.Equal(t, []string{"http://127.0.0.1:10010"}, member.PoetURLs())
	require.Equal(t, 1, member.Syncer.MalfeasanceSync.MinSyncPeers, "go-spacemesh would wait for three peers")
	require.Contains(t, strings.Join(n.Notes, "\n"), "2 malicious identities")

	first, start := n.firstEpoch(), now.Add(DefaultDelay)
	require.Equal(t, n.Params.FirstLayer(first), wire.LayerID(member.Recovery.Layer))
	require.WithinRange(t, n.calendar().WindowOpens(first-1), start, start.Add(time.Minute))

	require.Regexp(t, `checkpoint:\s+enabled: true`, string(n.read(t, servicesFile)))
	restored, err := checkpointtest.Read(n.read(t, CheckpointFile), n.Params.Restored)
	require.NoError(t, err)
	db, err := historyfile.OpenSnapshot(t.Context(), o.Checkpoint, n.Params)
	require.NoError(t, err)
	defer db.Close()
	newest := make(map[wire.Address]wire.Account)
	for a, err := range db.Accounts(t.Context()) {
		require.NoError(t, err)
		newest[a.Address] = wire.Account{
			Layer: n.Params.Restored - 1, Address: a.Address, Balance: a.Balance, NextNonce: a.NextNonce,
			TemplateAddress: a.Template, State: a.State,
		}
	}
	require.Len(t, restored.Accounts, len(newest))
	for _, a := range restored.Accounts {
		require.Equal(t, newest[a.Address], a)
	}
	require.Len(t, restored.ATXs, 6*4)
	for _, a := range restored.ATXs {
		require.NotZero(t, a.Commitment, "PoST data is bound to it")
		require.Equal(t, map[wire.NodeID]uint32{a.Smesher: a.NumUnits}, a.Units)
	}
	require.Equal(t, &oldNetwork{layer: 125, epoch: 31, identities: 6, accounts: 4, coins: n.old.coins, golden: true},
		n.old)

	// The restarted network can be restarted again, from its own files.
	again := options(t, "--config", filepath.Join(n.dir, ConfigFile))
	again.Checkpoint, again.Start = filepath.Join(n.dir, CheckpointFile), When{Delay: 2 * DefaultDelay}
	require.ErrorIs(t, refusal(t, again), errUnverifiable)
	again.TrustPost = true
	compatible := again
	compatible.GoSpacemesh = true
	require.ErrorContains(t, refusal(t, compatible), "keep that rule")
	second, _ := create(t, again)
	require.Equal(t, n.Params.Post, second.Params.Post)
	require.Equal(t, n.Params.Restored+60*4, second.Params.Restored)
	require.Equal(t, n.read(t, CheckpointFile), second.read(t, CheckpointFile))

	// Members have restored the first checkpoint, and would ignore one that is not for a later layer.
	again.Start = When{Delay: time.Minute}
	early, _ := create(t, again)
	require.Equal(t, n.Params.Restored+4, early.Params.Restored)

	cut := filepath.Join(t.TempDir(), "cut")
	require.NoError(t, os.WriteFile(cut, bytes.TrimSuffix(n.read(t, CheckpointFile), []byte("}\n")), 0o600))
	again.Checkpoint = cut
	require.ErrorContains(t, refusal(t, again), "not a readable checkpoint")
}

func TestRestart_FromASnapshotHasTheSameCheckpoint(t *testing.T) {
	o, _ := stopped(t, "--config", cases+"/config.json")
	fromState, _ := create(t, o)
	state, err := historyfile.OpenSnapshot(t.Context(), o.Checkpoint, fromState.Params)
	require.NoError(t, err)
	defer state.Close()

	o = options(t, "--config", cases+"/config.json")
	o.Checkpoint, o.Pow = filepath.Join(t.TempDir(), "history.db"), pow
	require.NoError(t, historyfile.WriteSnapshot(t.Context(), o.Checkpoint, state, nil))
	fromSnapshot, _ := create(t, o)
	require.Equal(t, fromState.old, fromSnapshot.old)
	require.Equal(t, fromState.read(t, CheckpointFile), fromSnapshot.read(t, CheckpointFile))
}

func TestRestart_RefusesDuplicatesLikeANode(t *testing.T) {
	o, _ := stopped(t, "--config", cases+"/config.json")
	n, _ := create(t, o)
	o.Checkpoint = filepath.Join(t.TempDir(), "twice")
	for pattern, expected := range map[string]error{
		`\{"address":.*?\},`: checkpoint.ErrStore, `\{"id":"[^"]*","epoch".*?\}\},`: checkpoint.ErrSchema,
	} {
		twice := regexp.MustCompile(pattern).ReplaceAll(n.read(t, CheckpointFile), []byte("$0$0"))
		require.NoError(t, os.WriteFile(o.Checkpoint, twice, 0o600))
		require.ErrorIs(t, refusal(t, o), expected)
	}
}

func TestRestart_RefusesATimeWithoutALayer(t *testing.T) {
	o, _ := stopped(t, "--config", cases+"/config.json")
	o.Start = When{At: now.AddDate(7000, 0, 0)}
	require.ErrorContains(t, refusal(t, o), "too long after the genesis")
}

func TestRestart_ReadsTheGenesisBesideTheDatabase(t *testing.T) {
	o, dir := stopped(t, "--preset", "fastnet")
	require.ErrorIs(t, refusal(t, o), oldproofs.ErrChanged, "the network had another difficulty than its preset")
	o.Config.Post = options(t, "--config", cases+"/config.json").Config.Post
	n, _ := create(t, o)
	require.NoError(t, node.CheckDir(dir, n.Params.Genesis))
	require.NoError(t, os.Remove(filepath.Join(dir, "genesis.json")))
	require.ErrorContains(t, refusal(t, o), "genesis time of the network is unknown")
}

func TestRestart_RefusesAnotherNetwork(t *testing.T) {
	o, _ := stopped(t)
	require.ErrorContains(t, refusal(t, o), "no ATX refers to the genesis of mainnet")
	o.Config = options(t, "--config", cases+"/config.json", "--layers-per-epoch", "40").Config
	require.ErrorContains(t, refusal(t, o), "the epoch length is different")
	o.Config = options(t, "--config", cases+"/config.json").Config
	o.Now = func() time.Time { return o.Config.Genesis.Time.Add(time.Minute) }
	require.ErrorContains(t, refusal(t, o), "reaches into the future")
	o.Checkpoint = cases + "/README.md"
	require.ErrorContains(t, refusal(t, o), "neither a checkpoint nor a state.sql")
}
