package identity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// change is the difference between an identity's spec and its options on the node.
type change struct {
	// options are sent to the node. They follow the spec, except for the parts that wait for a confirmation.
	options *pb.IdentityOptions
	// costs describes what would be lost. A person accepts that by setting the annotation api.Confirm to value.
	costs     []string
	value     string
	confirmed bool
}

// changeOf compares an identity's spec with its options on the node. row is zero if the node does not know the
// identity.
func changeOf(i *api.Identity, row *node.Identity, schedules []*pb.Schedule) change {
	// harmless has only the changes that lose nothing. New units are among them: they stop a growth, and the node then
	// reports how many bytes on the disk are beyond them.
	harmless := i.Spec.Options()
	harmless.Units = cmp.Or(harmless.Units, row.Options.GetUnits())
	nodeHasUnits := harmless.Units > 0 && row.Options.GetUnits() == harmless.Units
	if nodeHasUnits { // an earlier confirmation is valid as long as the units stay the same
		harmless.Shrink = row.Options.GetShrink()
		harmless.Deletable = row.Options.GetDeletable()
	}
	complete := proto.CloneOf(harmless)

	var costs, values []string
	if nodeHasUnits && row.Unconfirmed > 0 {
		complete.Shrink = true
		complete.Deletable = row.Unconfirmed
		values = append(values, fmt.Sprintf("units=%d,bytes=%d", complete.Units, complete.Deletable))
		costs = append(costs, fmt.Sprintf("shrinking to %s deletes %.1f GiB of labels",
			english.Plural(int(complete.Units), "unit", ""), float64(complete.Deletable)/(1<<30)))
	}
	if complete.Schedule != row.Options.GetSchedule() && mayCostEpoch(i, row, schedules) {
		harmless.Schedule = row.Options.GetSchedule()
		values = append(values, "schedule="+complete.Schedule)
		costs = append(costs, "a schedule with an earlier phase than "+row.Schedule+" may cost an epoch")
	}

	value := strings.Join(values, ",")
	if value != "" && value == i.Annotations[api.Confirm] {
		return change{options: complete, costs: costs, value: value, confirmed: true}
	}
	return change{options: harmless, costs: costs, value: value}
}

// mayCostEpoch reports whether a registered identity may miss a round on another schedule. The node's setting, which
// an empty name selects, may be any of them, and so may its choice with auto.
func mayCostEpoch(i *api.Identity, row *node.Identity, schedules []*pb.Schedule) bool {
	to := i.Spec.Schedule
	from := slices.IndexFunc(schedules, func(s *pb.Schedule) bool { return s.Name == row.Schedule })
	// An existing key may have ATXs that the node has not synced yet.
	neverRegistered := row.Epoch == 0 && row.GapOpens.IsZero() && !i.Spec.ExistingKey
	if from < 0 || neverRegistered {
		return false
	}
	return slices.ContainsFunc(schedules, func(s *pb.Schedule) bool {
		nodeChooses := to == "" || to == schedule.Auto
		named := to == s.Name || to == schedule.PhaseName(s.PhaseShift.AsDuration())
		return (nodeChooses || named) && timesOf(schedules[from]).CostsEpoch(timesOf(s))
	})
}

func timesOf(s *pb.Schedule) forecast.Schedule {
	return forecast.Schedule{Phase: s.PhaseShift.AsDuration(), Gap: s.CycleGap.AsDuration()}
}

// requestedSchedule returns the schedule for ImportKey. It only removes a choice that the operator has seen: a snapshot
// may still lack the one that came with the identity's records.
func (c *change) requestedSchedule(row *node.Identity) string {
	if c.options.Schedule == "" && row.Options.GetSchedule() != "" {
		return schedule.Unset
	}
	return c.options.Schedule
}

// problem returns nil unless a part of the change waits for a confirmation.
func (c *change) problem(i *api.Identity) error {
	if len(c.costs) == 0 || c.confirmed {
		return nil
	}
	return cluster.Problem("ConfirmationRequired",
		"%s. The identity is unchanged. Undo the change, or: kubectl -n %s annotate --overwrite identity %s %s=%s",
		strings.Join(c.costs, "; "), i.Namespace, i.Name, api.Confirm, c.value)
}
