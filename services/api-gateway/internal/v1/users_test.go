package v1

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestUserEvents_NamePostServices(t *testing.T) {
	node := wire.NodeID{0xab}
	for _, event := range []events.Body{
		&events.PostServiceUnknown{Node: node, Units: 4}, &events.PostServiceUnproven{Node: node},
	} {
		got, err := UserEvents(nil)(t.Context(), contract.Event{At: time.Unix(5, 0)}, event)
		require.NoError(t, err)
		require.Len(t, got, 1)
		require.True(t, got[0].Failure)
		require.Contains(t, got[0].Help, node.String())
		require.Nil(t, got[0].Details)
	}
}
