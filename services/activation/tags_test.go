package activation

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) tag(t *testing.T, set tags.Set, ids ...wire.NodeID) error {
	_, err := bus.Request(t.Context(), connect(t, w.server, contract.APIService), contract.SetTags(),
		contract.SetTagsRequest{Nodes: ids, Tags: set})
	return err
}

func (w *world) historyOf(t *testing.T, id wire.NodeID) tags.History {
	histories, err := read.TagHistories(t.Context(), w.db, []wire.NodeID{id})
	require.NoError(t, err)
	return histories[id]
}

// reassign gives an identity two owners, and returns its history.
func (w *world) reassign(t *testing.T, id wire.NodeID) tags.History {
	require.NoError(t, w.tag(t, tags.Set{"customer": "acme", "rack": "7"}, id, id))
	require.NoError(t, w.tag(t, tags.Set{"customer": "acme", "absent": ""}, id))
	require.NoError(t, w.tag(t, tags.Set{"customer": "bolt", "rack": ""}, id))
	require.ErrorIs(t, w.tag(t, tags.Set{"customer": "a b"}, id), bus.BadRequest)
	history := w.historyOf(t, id)
	require.Len(t, history, 4, "a repeat is no change")
	current, err := read.Tags(t.Context(), w.db)
	require.NoError(t, err)
	require.Equal(t, map[wire.NodeID]tags.Set{id: {"customer": "bolt"}}, current)
	return history
}

func TestTags_OutliveTheDatabase(t *testing.T) {
	dir, keys := identities(t, 1)
	id := keys[0].NodeID()
	w := startWithCoinbase(t, dir, newDatabase(t), chosen)
	history := w.reassign(t, id)
	w.stop()
	file, err := os.OpenFile(filepath.Join(dir, "signing", "tags"), os.O_WRONLY|os.O_APPEND, 0)
	require.NoError(t, err)
	_, err = file.WriteString(`{"identity":"` + id.String() + `","key":"customer","value":"ac`) // as after a crash
	require.NoError(t, err)
	require.NoError(t, file.Close())

	w = startWithCoinbase(t, dir, newDatabase(t), chosen)
	require.EventuallyWithT(t, func(c *assert.CollectT) { assert.Equal(c, history, w.historyOf(t, id)) },
		time.Minute, 20*time.Millisecond)
}

func TestTags_AreInBackupsAndExports(t *testing.T) {
	dir, keys := identities(t, 1)
	id := keys[0].NodeID()
	w := startWithCoinbase(t, dir, newDatabase(t), chosen)
	history := w.reassign(t, id)
	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	archive, err := NewTransfer(&w.cfg, w.db, w.clock.Now).Archive(t.Context(), files, time.Now())
	require.NoError(t, err)
	exported, err := bus.Request(t.Context(), connect(t, w.server, contract.APIService),
		contract.ExportIdentity(w.cfg.Replica), contract.ExportIdentityRequest{Node: id})
	require.NoError(t, err)
	doc, err := records.Parse(exported.Document, &w.cfg.Network)
	require.NoError(t, err)
	w.stop()

	for name, bring := range map[string]func(Transfer) error{
		"restore": func(to Transfer) error { return to.Restore(t.Context(), archive.Identities...) },
		"import":  func(to Transfer) error { return to.Import(t.Context(), doc) },
	} {
		other, _ := identities(t, 0)
		w = startWithCoinbase(t, other, newDatabase(t), chosen)
		for range 2 {
			require.NoError(t, bring(NewTransfer(&w.cfg, w.db, w.clock.Now)), name)
			require.Equal(t, history, w.historyOf(t, id), name)
		}
		w.stop()
	}
}
