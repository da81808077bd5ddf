package actions

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/fvbommel/sortorder"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// SetSchedule implements ActionService.
func (s *Server) SetSchedule(ctx context.Context, r *pb.SetScheduleRequest) (*pb.SetScheduleResponse, error) {
	if err := s.checkSchedule(r.Schedule); err != nil {
		return nil, err
	}
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	identities, err := snapshot.FindAll(r.Identities)
	if err != nil {
		return nil, err
	}
	out := new(pb.SetScheduleResponse)
	change := func(ctx context.Context) error {
		reply, err := request(ctx, s.Node, contract.SetSchedule(), contract.SetScheduleRequest{
			Nodes:    slicesx.Map(identities, func(i **activation.IdentityStep) wire.NodeID { return (*i).Node }),
			Schedule: r.Schedule, DryRun: r.DryRun, AcceptLostEpoch: r.AcceptLostEpoch,
		})
		out.Changes = changesOf(snapshot.FarmView, reply.Changes)
		out.Warnings = reply.Warnings
		return err
	}
	if r.DryRun {
		return out, statusOf(change(ctx)).Err()
	}
	out.Action, err = s.runAndRefresh(ctx, describeSchedule(r, identities), change)
	return out, err
}

func (s *Server) checkSchedule(option string) error {
	if err := s.Node.Schedules.Check(option); err != nil {
		return invalid("%v", err)
	}
	return nil
}

// describeSelection names the identities that some texts have selected.
func describeSelection(identities []*activation.IdentityStep, texts []string) string {
	if len(identities) == 1 {
		return nameOf(identities[0])
	}
	return fmt.Sprintf("%d identities (%.200s)", len(identities), strings.Join(texts, ", "))
}

func describeSchedule(r *pb.SetScheduleRequest, identities []*activation.IdentityStep) string {
	text := fmt.Sprintf("Set the schedule of %s to %s", describeSelection(identities, r.Identities),
		cmp.Or(r.Schedule, "the node's"))
	if r.AcceptLostEpoch {
		text += ", even if that costs an epoch"
	}
	return text
}

var costs = map[schedule.Cost]pb.ScheduleCost{
	schedule.Free:       pb.ScheduleCost_SCHEDULE_COST_FREE,
	schedule.Tight:      pb.ScheduleCost_SCHEDULE_COST_TIGHT,
	schedule.LosesEpoch: pb.ScheduleCost_SCHEDULE_COST_LOSES_EPOCH,
}

func changesOf(v *monitor.FarmView, changes []contract.ScheduleChange) []*pb.ScheduleChange {
	return slicesx.Map(changes, func(c *contract.ScheduleChange) *pb.ScheduleChange {
		names := slicesx.Map(c.Nodes, func(id *wire.NodeID) string {
			return cmp.Or(v.Identity(*id).GetName(), id.String())
		})
		slices.SortFunc(names, sortorder.NaturalCompare)
		return &pb.ScheduleChange{
			From: c.From, To: c.To, Cost: costs[schedule.Cost(c.Cost)], PublishEpoch: uint32(c.Publish),
			RegistrationCloses: timestamppb.New(c.Closes), Identities: names,
		}
	})
}
