package activation

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// connectPostService registers a post-service for an identity; it responds to nothing else.
func connectPostService(t *testing.T, address string, id wire.NodeID) {
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	stream, err := pb.NewPostServiceClient(conn).Register(t.Context())
	require.NoError(t, err)
	_, err = stream.Recv()
	require.NoError(t, err)
	require.NoError(t,
		stream.Send(&pb.ServiceResponse{Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{
			Meta: &pb.Metadata{NodeId: id[:], CommitmentAtxId: make([]byte, 32), NumUnits: 4, LabelsPerUnit: 128},
		}}}))
}

const unknownMetric = `# HELP smeshery_activation_unknown_post_services ` +
	`Post-services seen in the last minute for identities whose key no running activation process has.
# TYPE smeshery_activation_unknown_post_services gauge
smeshery_activation_unknown_post_services 1
`

// Operators are notified of a post-service that connects to the wrong node, or whose key is
// missing; wallets see only identities with keys.
func TestPostServiceWithoutKey_IsReported(t *testing.T) {
	dir, keys := identities(t, 1)
	params := network.Fastnet()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	d := newDatabase(t)
	w := start(t, params, func(s *setup) {
		s.use(d)
		s.config.Identities, s.config.PostServices, s.config.Coinbase = dir, plainListener, wire.Address{1}
	})
	published := func() (unknown []events.Body) {
		entries, err := feed.Read(t.Context(), w.db, feed.Oldest, 1000)
		require.NoError(t, err)
		for _, entry := range entries {
			var event contract.Event
			require.NoError(t, protobuf.Unmarshal(entry.Body, &event))
			body, err := events.Decode(event)
			require.NoError(t, err)
			if _, ok := body.(*events.PostServiceUnknown); ok {
				unknown = append(unknown, body)
			}
		}
		return unknown
	}
	address := w.scheduler.PostAddr("post").String()
	connectPostService(t, address, keys[0].NodeID())
	unknownIdentity := wire.NodeID{7, 7}
	connectPostService(t, address, unknownIdentity)
	require.Eventually(t, func() bool { return len(published()) > 0 }, 10*time.Second, 10*time.Millisecond)
	require.Eventually(t, func() bool {
		unknown, err := read.UnknownPostServices(t.Context(), w.db)
		return err == nil && len(unknown) == 1 && unknown[0].Node == unknownIdentity
	}, 10*time.Second, 10*time.Millisecond)
	d.clock.ElapseUntil(t, time.Second, func() bool {
		return testutil.GatherAndCompare(w.registry, strings.NewReader(unknownMetric),
			"smeshery_activation_unknown_post_services") == nil
	})
	require.Equal(t, []events.Body{&events.PostServiceUnknown{Node: unknownIdentity, Units: 4}}, published())
}

// plainListener is one for post-services on a free port.
var plainListener = PostServices{
	Plain: "127.0.0.1:0", PollInterval: 5 * time.Millisecond,
	Connections: connlimit.Limits{Connections: 4096, PerAddress: 2048},
}
