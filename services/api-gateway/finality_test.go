package apigateway_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

var appliedAsVerified = regexp.MustCompile(`("verifiedLayer":\s*\{\s*"number":\s*)17\b`)

// withFinalLayer changes a response of go-spacemesh, whose verified_layer is the seed's last applied layer. Ours is
// deliberately the last final one.
func withFinalLayer(response json.RawMessage) json.RawMessage {
	return appliedAsVerified.ReplaceAll(response, []byte("${1}15"))
}

// silence makes finality wait after layer 12. The seed has processed the layers up to 15, and applied those up to 17.
func (g *gateway) silence(t *testing.T) {
	g.write(t, "consensus", "UPDATE finality SET final_layer = 12, silent_since = 14, silent_share = 0.5")
}

func TestFinality_AllAPIsReportTheSameLayers(t *testing.T) {
	t.Parallel()
	g := start(t)
	g.silence(t)
	statuses := regexp.MustCompile(`LAYER_STATUS_(\w+)`)
	const layers, v2Statuses = `{"start_layer": 12, "end_layer": 13`, "VERIFIED APPLIED"
	for name, c := range map[string]struct{ request, statuses string }{
		"v1.MeshService.LayersQuery": {
			`{"start_layer": {"number": 12}, "end_layer": {"number": 13}}`, "CONFIRMED APPROVED",
		},
		"v2alpha1.LayerService.List":         {layers + `, "limit": 9}`, v2Statuses},
		"v2beta1.LayerService.List":          {layers + `, "limit": 9}`, v2Statuses},
		"v2alpha1.LayerStreamService.Stream": {layers + "}", v2Statuses},
		"v2beta1.LayerStreamService.Stream":  {layers + "}", v2Statuses},
	} {
		m := lookup(t, "spacemesh."+name)
		replies, err := collect(t.Context(), t, g, m, decode(t, json.RawMessage(c.request), m.request()), -1)
		require.NoError(t, err, name)
		var found []string
		for _, reply := range replies {
			for _, match := range statuses.FindAllStringSubmatch(protojson.Format(reply), -1) {
				found = append(found, match[1])
			}
		}
		require.Equal(t, c.statuses, strings.Join(slices.Compact(found), " "), name)
	}

	old, err := v1.NewNodeServiceClient(g.conn).Status(t.Context(), new(v1.StatusRequest))
	require.NoError(t, err)
	require.EqualValues(t, 12, old.Status.VerifiedLayer.Number)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		now, err := pb.NewNodeServiceClient(g.conn).GetStatus(t.Context(), new(pb.GetStatusRequest))
		require.NoError(c, err)
		require.EqualValues(c, 12, now.FinalLayer)
		require.EqualValues(c, 14, now.SilentWeight.GetSinceLayer())
		require.Contains(c, fmt.Sprint(now.Problems, now.Notices), "50% of the weight that recently voted has been "+
			"silent")
	}, timeout, 100*time.Millisecond)
}

func TestFinality_EndsWithWhatTheStateHas(t *testing.T) {
	t.Parallel()
	g := start(t)
	g.write(t, "state", "DELETE FROM layers WHERE layer > 11") // as after the restore of an older backup
	now, err := v1.NewNodeServiceClient(g.conn).Status(t.Context(), new(v1.StatusRequest))
	require.NoError(t, err)
	require.EqualValues(t, 11, now.Status.VerifiedLayer.Number)
}

// exportedLayers returns the layers of the rewards of the seed's first coinbase.
func (g *gateway) exportedLayers(t *testing.T, from uint32, to *uint32) (layers []uint32, _ error) {
	stream, err := pb.NewNodeServiceClient(g.conn).ExportRewards(t.Context(),
		&pb.ExportRewardsRequest{Coinbase: g.Seed.Rewards[0].Coinbase, FromLayer: from, ToLayer: to})
	require.NoError(t, err)
	for {
		page, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return layers, nil
		}
		if err != nil {
			return layers, err
		}
		for _, reward := range page.Rewards {
			layers = append(layers, reward.Layer)
		}
	}
}

func TestExportRewards_IsCompleteOrFails(t *testing.T) {
	t.Parallel()
	g := start(t)
	exports := func(from uint32, to *uint32, expected ...uint32) {
		t.Helper()
		layers, err := g.exportedLayers(t, from, to)
		require.NoError(t, err)
		require.Equal(t, expected, layers)
	}
	fails := func(from uint32, to *uint32, reason string) {
		t.Helper()
		layers, err := g.exportedLayers(t, from, to)
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
		require.ErrorContains(t, err, reason)
		require.Empty(t, layers)
	}
	upTo := func(layer uint32) *uint32 { return &layer }

	exports(0, nil, 10, 11, 12, 13, 14) // the reward of layer 17 is only applied
	exports(13, upTo(15), 13, 14)
	fails(13, upTo(16), "--to layer:15")
	fails(16, nil, "up to 15 are final")

	g.Synced.Store(false)
	fails(0, nil, "not synced")
	exports(0, upTo(11), 10, 11)
	g.Synced.Store(true)

	g.silence(t)
	fails(0, nil, "is silent")
	exports(1, upTo(12), 10, 11, 12)

	g.write(t, "state", "DELETE FROM rewards WHERE layer <= 11; DELETE FROM layers WHERE layer < 11")
	fails(11, upTo(12), "checkpoint")
	fails(0, upTo(10), "checkpoint")
	exports(0, upTo(12), 12)
}
