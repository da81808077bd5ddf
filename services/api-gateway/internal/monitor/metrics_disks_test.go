package monitor

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestDiskMetrics_HaveTheSmallestKnownMargin(t *testing.T) {
	gaps := []*pb.GapForecast{{Margin: durationpb.New(time.Hour)}, {Margin: durationpb.New(-time.Minute)}}
	m := new(Monitor)
	work := &pb.Work{Disks: []*pb.Disk{{Name: "slow", Gaps: gaps}, {Name: "new"}}}
	m.current.Store(&Snapshot{FarmView: &FarmView{work: work}})
	const name = "smeshery_api_gateway_disk_gap_margin_seconds"
	text, err := testutil.CollectAndFormat(newDiskMetrics(m), expfmt.TypeTextPlain, name)
	require.NoError(t, err)
	require.Contains(t, string(text), `{disk="slow",storage_worker=""} -60`)
	require.NotContains(t, string(text), `disk="new"`)
}
