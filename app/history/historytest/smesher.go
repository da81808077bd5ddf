package historytest

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// FormerNode creates the data directory of a go-spacemesh node with one identity, which has
// published an ATX, and its PoST data.
func FormerNode(t *testing.T, params *network.Params, name string) (dir string, key signing.Key, postDir string) {
	dir = t.TempDir()
	key = signing.NewKey([32]byte{7})
	postDir = t.TempDir()
	WriteNode(t, dir, params.Genesis, keyfile.Identity{Name: name, Key: key})
	a := &wire.ActivationTxV1{SmesherID: key.NodeID()}
	genesis := params.Genesis.ID()
	a.PublishEpoch = 3
	var err error
	a.Signature, err = key.Sign(genesis[:], signing.SignATXv1{ATX: a})
	require.NoError(t, err)
	id := a.ID()
	state := filepath.Join(dir, gospacemesh.StateFile)
	Insert(t, state, "atx_blobs", map[string]any{"id": id[:], "atx": codec.MustEncode(a), "version": 1})
	Insert(t, state, "atxs", map[string]any{
		"id": id[:], "epoch": 3, "effective_num_units": 1, "nonce": 1, "pubkey": a.SmesherID[:],
		"received": 1, "base_tick_height": 0,
		"tick_count": 1, "sequence": 0, "coinbase": a.Coinbase[:], "validity": 0,
		"weight": 1, "commitment_atx": make([]byte, 32),
	})
	require.NoError(t, posttest.SaveMetadata(postDir, &post.Metadata{
		NodeID: a.SmesherID, CommitmentATX: wire.ATXID{3}, LabelsPerUnit: 64, NumUnits: 1,
		MaxFileSize: 1 << 20, Nonce: new(uint64),
		NonceValue: make([]byte, post.LabelSize),
	}))
	require.NoError(t,
		atomicfile.Replace(filepath.Join(postDir, postdata.FileName(0)), make([]byte, 64*post.LabelSize), 0o600))
	return dir, key, postDir
}
