package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

type rewardStream = grpc.ServerStreamingServer[pb.PaidRewards]

// earningNode has a layer in each hour from 2027-01-01 00:30 on, and ten layers in an epoch.
func earningNode(t *testing.T) *fixedNode {
	genesis := timestamppb.New(time.Date(2027, 1, 1, 0, 30, 0, 0, time.UTC))
	return serveFixed(t, &pb.Status{
		Synced: true, Clock: &pb.Clock{Genesis: genesis, LayerDuration: durationpb.New(time.Hour), LayersPerEpoch: 10},
	})
}

func TestRewardExport_IncludesBothEndsOfItsRange(t *testing.T) {
	node := earningNode(t)
	requests := make(chan *pb.ExportRewardsRequest, 1)
	node.export = func(r *pb.ExportRewardsRequest, _ rewardStream) error {
		requests <- r
		return nil
	}
	command := commandsOf(t, node.flags...)
	for flags, layers := range map[string][2]uint32{
		"--from 2027-01-02 --to 2027-01-02":                          {24, 47},
		"--from 2027-01-01T02:30:00Z --to 2027-01-01T05:30:00+01:00": {2, 4},
		"--from 2027-01-01T02:30:01Z --to 2027-01-01T04:29:59Z":      {3, 3},
		"--from epoch:2 --to epoch:3":                                {20, 39},
		"--from layer:7 --to layer:7":                                {7, 7},
		"--from 2020-01-01 --to layer:7":                             {1, 7},
		"--from 2020-01-01 --to 2020-12-31":                          {0, 0},
	} {
		out := command(exitOK, strings.Fields("reward export "+flags)...)
		require.Equal(t, "time,layer,epoch,identity,coinbase,total_smh,subsidy_smh\n", out)
		r := <-requests
		require.Equal(t, layers, [2]uint32{r.FromLayer, *r.ToLayer}, flags)
	}
	command(exitOK, "reward", "export")
	require.Nil(t, (<-requests).ToLayer)
	require.Contains(t, command(exitError, "reward", "export", "--from", "epoch:3", "--to", "layer:29"), "is after")
	require.Contains(t, command(exitError, "reward", "export", "--from", "12"), "epoch:NUMBER")
}

func TestRewardExport_PrintsEachPageAtOnceAndReportsALostEnd(t *testing.T) {
	node := earningNode(t)
	printed := make(chan struct{})
	node.export = func(_ *pb.ExportRewardsRequest, stream rewardStream) error {
		_ = stream.Send(&pb.PaidRewards{Rewards: []*pb.PaidReward{{
			Time: timestamppb.New(time.Unix(0, 0)), Layer: 21, Epoch: 2, Identity: "ab", Coinbase: "sm1q",
			Amount: 1_500_000_001, Subsidy: 1_500_000_000,
		}}})
		<-printed
		return status.Error(codes.Unavailable, "the database is gone")
	}
	out, stop := start(t, append(node.flags, "reward", "export")...)
	await(t, out, `subsidy_smh\n1970-01-01T00:00:00Z,21,2,ab,sm1q,1\.500000001,1\.5\n`)
	close(printed)
	await(t, out, "the export is incomplete: the database is gone")
	require.Equal(t, exitError, stop())
}
