package transcripts

import (
	"bytes"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

type exchange struct {
	Protocol, Case    string
	Request, Response vectors.Hex
}

// requireSame requires the bytes of the recorded response. Only the text of an error may differ, and the order
// of objects, because the order of their kinds is undefined (spec 08 §6.3).
func (s *store) requireSame(t *testing.T, protocol string, request, expected []byte) {
	var out bytes.Buffer
	outcome, _ := (&fetch.Server{Store: s, Streaming: true}).Serve(&out, protocol, request)
	data, err := fetch.ReadResponse(bytes.NewReader(expected))
	if _, refused := errors.AsType[*fetch.PeerError](err); refused {
		require.Equal(t, fetch.Refused, outcome)
		return
	}
	if err == nil && (protocol == fetch.ByHash || protocol == fetch.ActiveSet) {
		require.Equal(t, len(expected), out.Len())
		served, err := fetch.ReadResponse(&out)
		require.NoError(t, err)
		a, b := decode[wire.ResponseBatch](t, data), decode[wire.ResponseBatch](t, served)
		require.Equal(t, a.ID, b.ID)
		require.ElementsMatch(t, a.Responses, b.Responses)
		return
	}
	require.Equal(t, string(expected), out.String())
}

// A server with the same data responds in the same way, also to invalid requests.
func TestServer_RespondsAsGoSpacemesh(t *testing.T) {
	all, s := vectors.Transcript[exchange](t, "requests"), newStore()
	require.Len(t, all, 67)
	for _, e := range all {
		s.learn(t, e.Protocol, e.Request, e.Response)
	}
	for _, e := range all {
		t.Run(e.Protocol+" "+e.Case, func(t *testing.T) { s.requireSame(t, e.Protocol, e.Request, e.Response) })
	}
}

// Both sides of a sync are read, and written again with the same bytes.
func TestSync_BetweenGoSpacemeshNodes(t *testing.T) {
	all := vectors.Transcript[exchange](t, "real-syncs-from-real")
	require.Len(t, all, 225)
	for _, e := range all {
		request, err := peer.ReadRequest(bytes.NewReader(e.Request), peer.MaxRequest)
		require.NoError(t, err)
		framed, err := peer.AppendRequest(nil, request, peer.MaxRequest)
		require.NoError(t, err)
		require.Equal(t, []byte(e.Request), framed)
		if e.Protocol == fetch.ByHash || e.Protocol == fetch.ActiveSet {
			batch := decode[wire.RequestBatch](t, request)
			require.Equal(t, batch.ID, batch.BatchID())
		}
		if len(e.Response) == 0 {
			require.Equal(t, fetch.EpochInfo, e.Protocol) // the only protocol whose queue a new node fills
			continue
		}
		s := newStore() // the nodes' data changes meanwhile
		s.learn(t, e.Protocol, request, e.Response)
		s.requireSame(t, e.Protocol, request, e.Response)
	}
}
