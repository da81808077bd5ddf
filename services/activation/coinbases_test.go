package activation

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var abandoned, chosen, third = wire.Address{9: 1}, wire.Address{9: 2}, wire.Address{9: 3}

func startWithCoinbase(t *testing.T, dir string, d database, configured wire.Address) *world {
	return start(t, network.Fastnet(), func(s *setup) {
		s.use(d)
		s.config.Identities = dir
		s.config.Coinbase = configured
		s.config.InitKeys = noInitKeys
	})
}

// nodeCoinbase sets the node's coinbase unless to is nil, and returns the one that holds.
func (w *world) nodeCoinbase(t *testing.T, to *wire.Address) wire.Address {
	reply, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica),
		contract.SmeshingRequest{Coinbase: to})
	require.NoError(t, err)
	return reply.Coinbase
}

func (w *world) setCoinbaseOf(t *testing.T, id wire.NodeID, to *wire.Address) {
	_, err := bus.Request(t.Context(), w.supervisor, contract.ConfigureIdentity(w.cfg.Replica),
		contract.ConfigureIdentityRequest{Node: id, Options: contract.IdentityOptions{Coinbase: to}})
	require.NoError(t, err)
}

func (w *world) coinbaseOf(t *testing.T, id wire.NodeID) *wire.Address {
	options, err := read.OptionsOf(t.Context(), w.db, id)
	require.NoError(t, err)
	return options.Coinbase
}

// dumpSettings returns a function that sets the settings and the options back to what they are now.
func (w *world) dumpSettings(t *testing.T) (restore func()) {
	var settings, options string
	require.NoError(t, w.db.QueryRow(t.Context(), `SELECT (SELECT json_agg(s)::text FROM settings AS s),
		(SELECT json_agg(o)::text FROM identity_options AS o)`).Scan(&settings, &options))
	return func() {
		_, err := w.db.Exec(t.Context(), `BEGIN; DELETE FROM settings; DELETE FROM identity_options;
			INSERT INTO settings SELECT * FROM json_populate_recordset(NULL::settings, '`+settings+`');
			INSERT INTO identity_options SELECT * FROM json_populate_recordset(NULL::identity_options, '`+options+`');
			COMMIT`)
		require.NoError(t, err)
	}
}

func TestCoinbases_OutliveTheDatabase(t *testing.T) {
	dir, keys := identities(t, 1)
	id := keys[0].NodeID()
	w := startWithCoinbase(t, dir, newDatabase(t), abandoned)
	w.nodeCoinbase(t, &chosen)
	w.setCoinbaseOf(t, id, &third)
	w.stop()
	file, err := os.OpenFile(filepath.Join(dir, "signing", "coinbases"), os.O_WRONLY|os.O_APPEND, 0)
	require.NoError(t, err)
	_, err = file.WriteString(`{"coinbase":"st`) // as after a crash
	require.NoError(t, err)
	require.NoError(t, file.Close())

	for _, c := range []struct {
		name              string
		configured, holds wire.Address
	}{
		{"same configuration", abandoned, chosen},
		{"configuration without a coinbase", wire.Address{}, chosen},
		{"newer configuration", third, third},
		{"what the configuration has replaced stays replaced", abandoned, abandoned},
	} {
		w = startWithCoinbase(t, dir, newDatabase(t), c.configured)
		require.Equal(t, c.holds, w.nodeCoinbase(t, nil), c.name)
		require.Equal(t, &third, w.coinbaseOf(t, id), c.name)
		w.stop()
	}
}

func TestCoinbases_OutliveAnOlderDump(t *testing.T) {
	dir, keys := identities(t, 2)
	changed, removed := keys[0].NodeID(), keys[1].NodeID()
	d := newDatabase(t)
	w := startWithCoinbase(t, dir, d, third)
	w.nodeCoinbase(t, &abandoned)
	w.setCoinbaseOf(t, changed, &abandoned)
	w.setCoinbaseOf(t, removed, &abandoned)
	restore := w.dumpSettings(t)
	w.nodeCoinbase(t, &chosen)
	w.setCoinbaseOf(t, changed, &chosen)
	w.setCoinbaseOf(t, removed, nil)
	check := func() {
		require.Equal(t, chosen, w.nodeCoinbase(t, nil))
		require.Equal(t, &chosen, w.coinbaseOf(t, changed))
		require.Nil(t, w.coinbaseOf(t, removed))
	}

	restore() // while the node runs, as in a failover that loses commits
	d.clock.ElapseUntil(t, renewal, func() bool { return w.coinbaseOf(t, removed) == nil })
	check()

	w.stop()
	restore()
	w = startWithCoinbase(t, dir, d, third)
	check()
}

func TestCoinbases_ReachTheVolumeOfEachReplica(t *testing.T) {
	first, keys := identities(t, 1)
	second, _ := identities(t, 1)
	id := keys[0].NodeID()
	d := newDatabase(t)
	w := startWithCoinbase(t, first, d, abandoned)
	other := &world{Service: &Service{cfg: w.cfg, deps: w.deps}, server: w.server}
	other.cfg.Identities = second
	stopOther := other.startReplica(t, "other")
	w.nodeCoinbase(t, &chosen)
	w.setCoinbaseOf(t, id, &third)
	d.clock.ElapseUntil(t, renewal, func() bool {
		content, _ := os.ReadFile(filepath.Join(second, "signing", "coinbases"))
		return strings.Count(string(content), `"time"`) == 2
	})
	stopOther()
	w.stop()

	w = startWithCoinbase(t, second, newDatabase(t), abandoned)
	require.Equal(t, chosen, w.nodeCoinbase(t, nil))
	require.Equal(t, &third, w.coinbaseOf(t, id))
}

func TestCoinbases_AreInTheBackupOfTheKeys(t *testing.T) {
	dir, keys := identities(t, 1)
	id := keys[0].NodeID()
	d := newDatabase(t)
	w := startWithCoinbase(t, dir, d, third)
	w.nodeCoinbase(t, &abandoned)
	w.setCoinbaseOf(t, id, &abandoned)
	restoreDump := w.dumpSettings(t)
	w.nodeCoinbase(t, &chosen)
	w.setCoinbaseOf(t, id, &chosen)
	files, err := keyfile.Load(dir)
	require.NoError(t, err)
	archive, err := NewTransfer(&w.cfg, w.db, w.clock.Now).Archive(t.Context(), files, time.Now())
	require.NoError(t, err)
	w.stop()

	require.NoError(t, os.RemoveAll(dir))
	restoreDump()
	transfer := NewTransfer(&w.cfg, w.db, w.clock.Now)
	require.NoError(t, transfer.Restore(t.Context(), archive.Identities...))
	require.NoError(t, transfer.RestoreCoinbase(t.Context(), archive.Coinbase))
	require.NoError(t, keyfile.Store(dir, files[0]))
	w = startWithCoinbase(t, dir, d, third)
	require.Equal(t, chosen, w.nodeCoinbase(t, nil))
	require.Equal(t, &chosen, w.coinbaseOf(t, id))
}
