package activation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (w *world) isInitializing(t *testing.T, id wire.NodeID) bool {
	found, err := store.Query[bool](t.Context(), w.db,
		"SELECT EXISTS (SELECT FROM tasks WHERE kind = 'PostInit' AND node_id = $1)", id).One()
	require.NoError(t, err)
	return found
}

func (w *world) awaitAdvice(t *testing.T, text string) {
	require.Eventually(t, func() bool {
		steps, _ := read.Steps(t.Context(), w.db)
		return slices.ContainsFunc(steps, func(s read.IdentityStep) bool {
			return s.Step == read.StepWaitData && strings.Contains(s.Message, text)
		})
	}, time.Minute, 10*time.Millisecond)
}

// A key that was copied to the node may have finished data elsewhere, which a first ATX on new data would make useless.
func TestCopiedKey_GetsNoDataUnasked(t *testing.T) {
	key := signing.NewKey([32]byte{4})
	id := key.NodeID()
	for name, ask := range map[string]func(*testing.T, *world) error{
		"identity initialize": func(t *testing.T, w *world) error {
			gateway := connect(t, w.server, contract.APIService)
			_, err := bus.Request(t.Context(), gateway, contract.RequestData(), contract.DataRequest{Node: id})
			return err
		},
		"units": func(t *testing.T, w *world) error {
			_, err := bus.Request(t.Context(), w.supervisor, contract.ConfigureIdentity(w.cfg.Replica),
				contract.ConfigureIdentityRequest{Node: id, Options: contract.IdentityOptions{Units: 3}})
			return err
		},
		"StartSmeshing with units": func(t *testing.T, w *world) error {
			_, err := bus.Request(t.Context(), w.supervisor, contract.Smeshing(w.cfg.Replica),
				contract.SmeshingRequest{Data: &contract.DataOptions{Units: 3}})
			return err
		},
		"an initialization has begun": func(t *testing.T, w *world) error {
			return store.Exec(t.Context(), w.db, "INSERT INTO initializations VALUES ($1, $2, 3)", id, wire.ATXID{1})
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, generated := identities(t, 1)
			require.NoError(t, keyfile.Store(dir, keyfile.Identity{Name: keyfile.LocalName, Key: key}))
			params := network.Fastnet()
			params.Genesis.Time = time.Unix(1_700_000_000, 0)
			w := start(t, params, func(s *setup) {
				s.config.Identities = dir
				s.config.InitKeys = keyfile.Patterns{"*"}
			})
			w.awaitTask(t, contract.PostInit, generated[0].NodeID())
			w.awaitAdvice(t, `"smeshery identity initialize local.key"`)
			require.False(t, w.isInitializing(t, id))

			require.NoError(t, ask(t, w))
			require.Eventually(t, func() bool {
				w.clock.Set(w.clock.Now().Add(time.Second))
				return w.isInitializing(t, id)
			}, time.Minute, 50*time.Millisecond)
		})
	}
}
