package differential_test

import (
	"io"
	"testing"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
	"github.com/smeshery/smeshery/test/peerhost"
)

// scripted is the peer of a case, or of the observer.
type scripted struct{ *peerhost.Scripted }

func newScripted(t *testing.T, params *network.Params, objects *store) *scripted {
	p, err := peerhost.NewScripted(t.Context(), params, wire.Sum([]byte(t.Name())), objects)
	require.NoError(t, err)
	t.Cleanup(func() { p.Close() })
	p.Serve(peer.Hare4Protocol, func(id []byte, w io.Writer) { w.Write(objects.get(wire.Hash32(id))) })
	return &scripted{p}
}

// connect dials a node until it answers, and subscribes to some topics.
func (p *scripted) connect(t *testing.T, n *node, topics ...string) {
	var err error
	connected := harness.Within(time.Minute, time.Second, func() bool {
		err = p.Join(t.Context(), *must(libpeer.AddrInfoFromString(n.multiaddr())), topics...)
		return err == nil
	})
	require.True(t, connected, "%s: %v", n.name, err)
}

func (p *scripted) ask(n *node, name string, request, into codec.Serializer) error {
	return p.Request(n.id, name, request, func(r io.Reader) error {
		raw, err := fetch.ReadResponse(r)
		if err != nil {
			return err
		}
		return codec.Decode(raw, into)
	})
}
