package historytest

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PublishFinal changes a state.sql to what is known of go-spacemesh v1.8, and adds an initial ATX with its final id.
func PublishFinal(t testing.TB, path string, genesis network.Genesis, seed [32]byte, epoch wire.EpochID) wire.ATXID {
	t.Helper()
	a := &wire.ActivationTxV2{
		PublishEpoch: epoch, SmesherID: signing.NewKey(seed).NodeID(),
		Initial: &wire.InitialAtxPartsV2{CommitmentATX: genesis.GoldenATX()},
		NiPosts: []wire.NiPostsV2{{Posts: []wire.SubPostV2{{NumUnits: 2}}}},
	}
	id := gospacemesh.FinalID(a)
	prefix := genesis.ID()
	signed := slices.Concat(prefix[:], []byte{byte(signing.ATX)}, id[:])
	a.Signature = wire.EdSignature(ed25519.Sign(ed25519.NewKeyFromSeed(seed[:]), signed))
	Exec(t, path, "PRAGMA user_version = 26; CREATE TABLE IF NOT EXISTS evicted_mempool (id BLOB)")
	Insert(t, path, "atxs", map[string]any{
		"id": id[:], "epoch": epoch, "effective_num_units": 2, "nonce": 1, "pubkey": a.SmesherID[:], "received": 1,
		"base_tick_height": 0, "tick_count": 1, "sequence": 0, "coinbase": a.Coinbase[:], "weight": 2,
		"commitment_atx": a.Initial.CommitmentATX[:],
	})
	Insert(t, path, "atx_blobs", map[string]any{"id": id[:], "atx": codec.MustEncode(a), "version": 2})
	Insert(t, path, "posts", map[string]any{"atxid": id[:], "pubkey": a.SmesherID[:], "units": 2})
	return id
}
