package activation

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) awaitTask(t *testing.T, kind contract.TaskKind, id wire.NodeID) (input []byte) {
	require.Eventually(t, func() bool {
		return w.db.QueryRow(t.Context(), "SELECT input FROM tasks WHERE kind = $1 AND node_id = $2", kind,
			id[:]).Scan(&input) == nil
	}, 20*time.Second, 10*time.Millisecond)
	return input
}

func TestIdentityOptions_UnitsAndPlacement(t *testing.T) {
	dir, keys := identities(t, 1)
	params := network.Fastnet()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	w := start(t, params, func(s *setup) {
		s.config.Identities, s.config.InitKeys = dir, keyfile.Patterns{keyfile.LocalName}
	})
	add := func(o contract.IdentityOptions) (contract.AddIdentitiesReply, error) {
		return bus.Request(t.Context(), w.supervisor, contract.AddIdentities(w.cfg.Replica),
			contract.AddIdentitiesRequest{Names: []string{"new.key"}, Create: true, Options: &o})
	}
	configure := func(id wire.NodeID, o contract.IdentityOptions) error {
		_, err := bus.Request(t.Context(), w.supervisor, contract.ConfigureIdentity(w.cfg.Replica),
			contract.ConfigureIdentityRequest{Node: id, Options: o})
		return err
	}
	units := func(t *testing.T, id wire.NodeID) uint32 {
		var in contract.PostInitInput
		require.NoError(t, protobuf.Unmarshal(w.awaitTask(t, contract.PostInit, id), &in))
		return in.Units
	}
	old := keys[0].NodeID()
	t.Run("invalid options and unknown identities are refused", func(t *testing.T) {
		for _, bad := range []contract.IdentityOptions{
			{Units: 1 << 30}, {Coinbase: new(wire.Address)}, {Placement: "a\x00"},
		} {
			_, err := add(bad)
			require.ErrorIs(t, err, bus.BadRequest)
			require.NoFileExists(t, filepath.Join(dir, "new.key"))
			require.ErrorIs(t, configure(old, bad), bus.BadRequest)
		}
		require.ErrorIs(t, configure(wire.NodeID{9}, contract.IdentityOptions{}), bus.NotFound)
	})

	t.Run("new data follows the options until a disk begins it", func(t *testing.T) {
		options := contract.IdentityOptions{Units: 3, Coinbase: &wire.Address{9: 1}, Placement: "rack7"}
		added, err := add(options)
		require.NoError(t, err)
		require.EqualValues(t, 3, units(t, added.Nodes[0]))
		options.Units = 4
		require.NoError(t, configure(added.Nodes[0], options))
		require.Eventually(t, func() bool { // no disk has begun the data
			var n uint32
			err := w.db.QueryRow(t.Context(), "SELECT units FROM tasks WHERE kind = 'PostInit' AND node_id = $1",
				added.Nodes[0][:]).Scan(&n)
			return err == nil && n == 4
		}, 20*time.Second, 10*time.Millisecond)
		stored, err := read.OptionsOf(t.Context(), w.db, added.Nodes[0])
		require.NoError(t, err)
		require.Equal(t, options, stored)
	})

	t.Run("units end the wait for a post-service", func(t *testing.T) {
		w.awaitTask(t, contract.PostProve, old) // for its post-service
		require.NoError(t, configure(old, contract.IdentityOptions{Units: 4}))
		require.EqualValues(t, 4, units(t, old))
	})
}
