package fetchstore_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetchstore"
)

func TestForPeers_RefusesListsOfPrunedHistory(t *testing.T) {
	url := storetest.URL(t, seedtest.Schemas()...)
	db := storetest.Open(t, url, "activation")
	_, e1 := db.Exec(t.Context(), insertATXs, 1, 10)
	_, e2 := db.Exec(t.Context(), "UPDATE atx_epochs SET pruned_seq = last_seq WHERE publish_epoch = 1")
	_, e3 := storetest.Open(t, url, "consensus").Exec(t.Context(),
		"INSERT INTO network (genesis_id, retained) VALUES ($1, 8)", make([]byte, 20))
	require.Equal(t, []error{nil, nil, nil}, []error{e1, e2, e3})
	s := fetchstore.New(seedtest.Reader(t, url))

	for protocol, requests := range map[string][2]codec.Serializer{
		fetch.EpochInfo:    {new(wire.EpochID(1)), new(wire.EpochID(2))},
		fetch.LayerBallots: {new(wire.LayerID(7)), new(wire.LayerID(8))},
	} {
		server, response := fetch.Server{Store: s.ForPeers(t.Context()), Streaming: true}, new(bytes.Buffer)
		outcome, err := server.Serve(response, protocol, codec.MustEncode(requests[0]))
		require.Equal(t, fetch.Refused, outcome, protocol)
		require.NotErrorIs(t, err, fetch.ErrStore)
		require.Contains(t, response.String(), fetch.ErrPruned.Error())
		outcome, err = server.Serve(response, protocol, codec.MustEncode(requests[1]))
		require.NoError(t, err)
		require.Equal(t, fetch.Answered, outcome, protocol)
	}
	own, err := s.With(t.Context()).EpochATXs(1)
	require.NoError(t, err)
	require.Equal(t, 5, own.Count, "the syncer does not fetch pruned ATXs again")
}
