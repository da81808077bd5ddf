package bootstrap

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// emptyMesh is that of a node that joins.
type emptyMesh struct{ trusted wire.LayerID }

func (*emptyMesh) TortoiseStatus() tortoise.Status { return tortoise.Status{} }
func (m *emptyMesh) Trusted() wire.LayerID         { return m.trusted }

func (*emptyMesh) AggregatedHash(context.Context, wire.LayerID) (none wire.Hash32, _ error) {
	return none, nil
}

func (m *emptyMesh) Trust(_ context.Context, h tortoise.History) error {
	m.trusted = h.Last
	return nil
}

func TestTrust_SaysWhyItIsAwaited(t *testing.T) {
	params := network.Mainnet()
	genesis := params.EffectiveGenesis()
	current := genesis + 2*wire.LayerID(params.Tortoise.WindowSize)
	page := tortoise.History{After: genesis, Last: genesis + 1}
	truth := bootstrap.TrustedLayer{Layer: page.Last, Hash: tortoise.OpinionHash(&page.Before, false, nil)}
	public, key, _ := ed25519.GenerateKey(nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == bootstrap.TrustedLayerName {
			_, _ = w.Write(bootstrap.SignTrustedLayer(key, truth, params.Epoch(current)))
			return
		}
		_, _ = w.Write(codec.MustEncode(&page))
	}))
	defer server.Close()
	whyAwaited := func(configured bootstrap.TrustedLayer) error {
		servers, err := NewServers(bootstrap.WithKey(server.URL, public), nil, server.Client())
		require.NoError(t, err)
		trust := &Trust{
			Servers: servers, Configured: configured, Network: &params, Mesh: new(emptyMesh),
			Clock: clock.Clock{Now: func() time.Time { return params.Clock().Start(current) }},
			Log:   slog.New(slog.DiscardHandler),
		}
		require.NoError(t, trust.WhyAwaited(), "nothing has failed yet")
		trust.checkAndReport(t.Context())
		return trust.WhyAwaited()
	}

	require.NoError(t, whyAwaited(truth))
	require.ErrorIs(t, whyAwaited(bootstrap.TrustedLayer{Layer: truth.Layer, Hash: wire.Hash32{1}}), ErrRefuted)
	server.Close()
	unreachable := whyAwaited(truth)
	require.Error(t, unreachable)
	require.NotErrorIs(t, unreachable, ErrRefuted)
}
