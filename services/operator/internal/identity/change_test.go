package identity

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

func TestChange_WaitsForAConfirmationOfLosses(t *testing.T) {
	var schedules []*pb.Schedule
	for name, hours := range map[string]time.Duration{"default": 240, "late": 288, "last": 312} {
		schedules = append(schedules, &pb.Schedule{Name: name, PhaseShift: durationpb.New(hours * time.Hour)})
	}
	now := &pb.IdentityOptions{Units: 16, Schedule: "late"}
	smeshing := node.Identity{Options: now, Schedule: "late", Begun: true, Units: 16, Epoch: 7}
	larger, growing := smeshing, smeshing
	larger.Options = &pb.IdentityOptions{Units: 8, Schedule: "late"}
	larger.Unconfirmed = 800
	growing.Options = &pb.IdentityOptions{Units: 20, Schedule: "late"}
	growing.Unconfirmed = 300
	for _, c := range []struct {
		row   node.Identity
		spec  api.IdentitySpec
		value string
	}{
		{node.Identity{}, api.IdentitySpec{Units: 8}, ""},
		{node.Identity{Options: now, Schedule: "late"}, api.IdentitySpec{Units: 8, Schedule: "default"}, ""},
		{smeshing, api.IdentitySpec{Units: 32, Schedule: "last"}, ""},
		{smeshing, api.IdentitySpec{Units: 16, Schedule: "auto"}, "schedule=auto"},
		{larger, api.IdentitySpec{Units: 8, Schedule: "late"}, "units=8,bytes=800"},
		{growing, api.IdentitySpec{Units: 20, Schedule: "late"}, "units=20,bytes=300"},
		{smeshing, api.IdentitySpec{Units: 16}, "schedule="},
		{larger, api.IdentitySpec{Units: 8, Schedule: "default"}, "units=8,bytes=800,schedule=default"},
	} {
		i := &api.Identity{Spec: c.spec}
		i.Spec.Placement, i.Annotations = "rack", map[string]string{api.Confirm: "units=12"}
		expected := &pb.IdentityOptions{Units: uint32(c.spec.Units), Schedule: "late", Placement: "rack"}
		if held := changeOf(i, &c.row, schedules); c.value != "" {
			require.Equal(t, expected.String(), held.options.String())
			require.ErrorContains(t, held.problem(i), api.Confirm+"="+c.value)
		}
		i.Annotations[api.Confirm] = c.value
		made := changeOf(i, &c.row, schedules)
		expected.Schedule, expected.Shrink = c.spec.Schedule, strings.Contains(c.value, "units")
		expected.Deletable, c.row.Unconfirmed = c.row.Unconfirmed, 0
		require.Equal(t, expected.String(), made.options.String())
		require.NoError(t, made.problem(i))

		c.row.Options, i.Annotations = made.options, nil // the node has the options, and has not acted on them yet
		again := changeOf(i, &c.row, schedules)
		require.Equal(t, made.options.String(), again.options.String())
		require.Equal(t, change{options: again.options}, again)
		i.Spec.Units = 4
		require.False(t, changeOf(i, &c.row, schedules).options.Shrink, "a confirmation is for one change")
	}
}

func TestChange_KeepsATransferredScheduleUntilConfirmed(t *testing.T) {
	schedules := []*pb.Schedule{{Name: "default"}, {Name: "late", PhaseShift: durationpb.New(time.Hour)}}
	i := &api.Identity{Spec: api.IdentitySpec{ExistingKey: true}}
	requested := func(row node.Identity) string {
		c := changeOf(i, &row, schedules)
		return c.requestedSchedule(&row)
	}
	require.Empty(t, requested(node.Identity{}), "the snapshot is from before the transfer")
	transferred := node.Identity{Options: &pb.IdentityOptions{Schedule: "late"}, Schedule: "late"}
	require.Equal(t, "late", requested(transferred))
	i.Annotations = map[string]string{api.Confirm: "schedule="}
	require.Equal(t, "-", requested(transferred))
}

func TestChange_WithoutUnitsRequestsNoData(t *testing.T) {
	i := &api.Identity{Spec: api.IdentitySpec{ExistingKey: true}}
	c := changeOf(i, &node.Identity{Unconfirmed: 800}, nil)
	require.Zero(t, c.options.GetUnits())
	require.Empty(t, c.costs, "no size was requested, so there is nothing to confirm")

	c = changeOf(i, &node.Identity{Options: &pb.IdentityOptions{Units: 16}}, nil)
	require.EqualValues(t, 16, c.options.GetUnits(), "the units on the node stay")
}
