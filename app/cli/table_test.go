package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

var longNote = strings.Repeat("the disk of this identity has failed, ", 5) + "END"

// largeFarm returns all lists with the long cells of a large farm. Five of their cells have longNote.
func largeFarm(width int) string {
	const name, place, tebibyte = "identity-0001.key", "rack12:disk24", 1 << 40
	id := strings.Repeat("ab", 32)
	now := timestamppb.Now()
	hours := durationpb.New(11*time.Hour + 59*time.Minute + 59*time.Second)
	gap := &pb.CycleGap{Opens: now, Closes: now}
	work := &pb.Work{
		Workers: []*pb.Worker{{Place: "rack12", Devices: []string{"NVIDIA GeForce RTX 4090"}, UnavailableSince: now}},
		Queue: []*pb.Task{
			{Kind: "PostRehearse", IdentityName: name, State: "cancelled", Ended: now, Error: longNote},
		},
		Copies: []*pb.Copy{{Place: place, IdentityName: name, State: "duplicate", Bytes: tebibyte, Note: longNote}},
		Disks: []*pb.Disk{{Place: place, Size: 1023 * tebibyte, Error: longNote}, {
			Place: place, BytesPerSecond: 250e6,
			Gaps: []*pb.GapForecast{{Schedule: "default", Gap: gap, Margin: hours}},
		}},
	}
	t := terminal.NewTable(width)
	render.Identities(t, &pb.ListIdentitiesResponse{Identities: []*pb.Identity{{
		Name: name, Id: id, State: pb.IdentityState_waiting_for_window, Note: longNote,
		LastReward: &pb.Reward{Amount: 477_618_299_123},
	}}})
	render.Disks(t, work)
	render.Work(t, work)
	render.Copies(t, work)
	render.Forecast(t, &pb.Work{Disks: work.Disks[1:]})
	render.Workers(t, &pb.ListWorkersResponse{Workers: []*pb.StorageWorker{{Name: "rack12", State: pb.WorkerSilent}}})
	render.Schedules(t, &pb.Status{Schedules: []*pb.Schedule{{Name: "default", NextGap: gap}}})
	render.Coinbases(t, &pb.ListCoinbasesResponse{Coinbases: []*pb.Coinbase{
		{Address: "standalone1" + strings.Repeat("q", 45), Balance: 1_234_567_000_000_000},
	}})
	render.Actions(t, &pb.ListActionsResponse{Actions: []*pb.Action{{
		Id: 12345, Time: now, Actor: "operator (console, 127.0.0.1)", Description: "Check " + name, Error: longNote,
	}}})
	render.Peers(t, &pb.ListPeersResponse{Peers: []*pb.Peer{
		{Id: strings.Repeat("p", 52), Address: "/ip4/203.0.113.200/udp/7513/quic-v1", Outbound: true, Age: hours},
	}})
	return t.Text()
}

func TestTables_HaveTheirChosenColumnsAt80(t *testing.T) {
	text := largeFarm(80)
	requireWidth(t, text, 80)
	for _, header := range []string{
		"name,id,state,units,data,last reward", "disk,size,free,identities,state", "worker,devices,tasks,lost since",
		"task,identity,state,progress,ends", "disk,identity,state,labels",
		"disk,speed,schedule,proofs,gap closes,margin",
		"worker,state,disks,identities,data,free", "name,identities,gap opens,gap closes", "address,balance",
		"id,time,actor,action", "peer,direction,connected",
	} {
		require.Regexp(t, `(?m)^`+strings.ReplaceAll(header, ",", "  +")+`$`, text)
	}
	require.Contains(t, text, "477.618 SMH")
}

func TestTables_FitAndLoseNoWarning(t *testing.T) {
	for width := 66; width < 300; width++ { // an address needs that many columns
		text := largeFarm(width)
		requireWidth(t, text, width)
		require.Equal(t, 5, strings.Count(text, "END"), text)
	}
	forScripts := largeFarm(0)
	require.Equal(t, 5, strings.Count(forScripts, longNote), "scripts read one line for a row")
	require.Regexp(t, `^name +id +state +signing +units .* note\n.* 477.618299123 SMH`, forScripts)
}

// A restore of a backup can lose the last ATX of an identity, whose key then still signs ballots.
func TestIdentities_NoneIsBothHaltedAndActive(t *testing.T) {
	identity := &pb.Identity{
		State: pb.IdentityState_halted, Signing: &pb.Signing{State: pb.SigningState_SIGNING_STATE_ACTIVE},
	}
	for _, width := range []int{0, 80} {
		table := terminal.NewTable(width)
		render.Identities(table, &pb.ListIdentitiesResponse{Identities: []*pb.Identity{identity}})
		render.History(table, &pb.IdentityHistory{Identity: identity}, 0)
		require.NotContains(t, table.Text(), "active")
		require.Equal(t, 2, strings.Count(table.Text(), "no ATX (chain broken)"))
	}
}
