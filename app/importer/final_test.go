package importer_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history/historytest"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRead_DirectoryOfVersion18(t *testing.T) {
	o := newOld(t)
	o.params.ATXVersions = []network.ATXVersion{{Epoch: 4, Version: 2}}
	path := filepath.Join(o.dir, gospacemesh.StateFile)
	id := historytest.PublishFinal(t, path, o.params.Genesis, [32]byte{7}, 4)
	o.local("challenge", map[string]any{"epoch": 5, "sequence": 0, "prev_atx": id[:], "pos_atx": id[:]})
	p, err := o.read(4*time.Minute, false)
	require.NoError(t, err)
	i := p.Identities[0]
	require.Equal(t, &records.LastATX{ID: id, PublishEpoch: 4}, i.Records.LastATX)
	require.Contains(t, i.Records.Closed, records.Closed{Kind: "atx", Through: 4})
	require.Nil(t, i.Records.Progress.Challenge)
	require.False(t, i.Malicious)
	require.ErrorIs(t, p.CheckRestart(0), gospacemesh.ErrFinal)
	require.NoError(t, p.CheckRestart(o.params.FirstLayer(6)))
	copied, err := p.CopyMissing(t.Context(), func(other wire.ATXID) bool { return other != id })
	require.NoError(t, err)
	require.Zero(t, copied, "the node would compute another id")
	_, err = i.Pack(&importer.OldSettings{Network: &o.params, Schedule: "a"})
	require.NoError(t, err)

	o.state("malfeasance", map[string]any{"pubkey": o.id[:], "received": 1, "domain": 1, "proof": []byte{1}})
	require.True(t, o.plan(0, false).Malicious)

	o.state("marriages", map[string]any{
		"id": 1, "pubkey": o.id[:], "marriage_atx": id[:], "marriage_idx": 0, "marriage_target": o.id[:],
		"marriage_sig": make([]byte, 64),
	})
	_, err = o.read(0, false)
	require.ErrorIs(t, err, importer.ErrMarried)

	historytest.PublishFinal(t, path, network.Mainnet().Genesis, [32]byte{7}, 5)
	_, err = o.read(0, false)
	require.ErrorContains(t, err, "invalid signature")
}
