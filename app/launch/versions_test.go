package launch

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/pkg/signing"
)

func TestCreate_NamesATXVersion1AndOffersNoDraft(t *testing.T) {
	_, member := create(t, options(t))
	require.Equal(t, config.Versions{45: 1, 1065220: 2}, member.Main.ATXVersions)
	_, member = create(t, options(t, `{"preset":"fastnet","main":{"atx-versions":{"1000000":2}}}`))
	require.Equal(t, config.Versions{2: 1, 1<<30 - 1: 2}, member.Main.ATXVersions)
	require.ErrorContains(t, refusal(t, options(t, `{"main":{"atx-versions":{"9":2}}}`)), "only a draft")
}

func TestRestart_FromADatabaseOfVersion18(t *testing.T) {
	o, _ := stopped(t, "--config", cases+"/config.json")
	params, err := o.Config.Params()
	require.NoError(t, err)
	historytest.PublishFinal(t, o.Checkpoint, params.Genesis, [32]byte{1}, 32)
	historytest.PublishFinal(t, o.Checkpoint, params.Genesis, [32]byte{2}, 33)
	historytest.Insert(t, o.Checkpoint, "malfeasance", map[string]any{
		"pubkey": new(signing.NewKey([32]byte{2}).NodeID())[:], "received": 1, "domain": 1, "proof": []byte{1},
	})
	o.Config.Main.ATXVersions = config.Versions{32: 2}
	n, member := create(t, o)
	require.Equal(t, config.Versions{2: 1, 1<<30 - 1: 2}, member.Main.ATXVersions)
	require.Equal(t, 6+1, n.old.identities, "the malicious one is left out")

	historytest.Exec(t, o.Checkpoint, "UPDATE atx_blobs SET atx = x'00' WHERE version = 2")
	require.ErrorContains(t, refusal(t, o), "neither the version")

	o.Checkpoint, o.TrustPost = filepath.Join(n.dir, CheckpointFile), true
	_, member = create(t, o)
	require.Equal(t, config.Versions{32: 2}, member.Main.ATXVersions, "a checkpoint may be from the draft")
}
