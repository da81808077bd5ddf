package identity

import (
	"fmt"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// change is the difference between an identity's spec and its options on the node.
type change struct {
	// options are for the node: those of the spec, without what waits for a confirmation.
	options node.Options
	// costs describes what would be lost, and value is that of the annotation which accepts it.
	costs     []string
	value     string
	confirmed bool
}

// changeOf compares them; row is zero if the node does not know the identity.
func changeOf(i *api.Identity, row *node.Identity, schedules []*pb.Schedule) change {
	spec := node.Options{
		Units: uint32(i.Spec.Units), Coinbase: strings.ToLower(i.Spec.Coinbase),
		Placement: i.Spec.Placement, Schedule: i.Spec.Schedule,
	}
	// The node gets the units first. That stops a growth, and it reports what is on the disk beyond them.
	requested := row.Options.Units == spec.Units
	if requested {
		spec.Shrink = row.Options.Shrink
		spec.Deletable = row.Options.Deletable
	}
	c := change{options: spec}
	var values []string
	if requested && row.Unconfirmed > 0 {
		spec.Shrink = true
		spec.Deletable = row.Unconfirmed
		values = append(values, fmt.Sprintf("units=%d,bytes=%d", spec.Units, spec.Deletable))
		c.costs = append(c.costs, fmt.Sprintf("%d units delete the %.1f GiB of labels beyond them",
			spec.Units, float64(spec.Deletable)/(1<<30)))
	}
	if spec.Schedule != row.Options.Schedule && mayCostEpoch(i, row, schedules) {
		c.options.Schedule, values = row.Options.Schedule, append(values, "schedule="+spec.Schedule)
		c.costs = append(c.costs, "a schedule with an earlier phase than "+row.Schedule+" may cost an epoch")
	}
	if c.value = strings.Join(values, ","); c.value != "" && c.value == i.Annotations[api.Confirm] {
		c.options = spec
		c.confirmed = true
	}
	return c
}

// mayCostEpoch reports whether a registered identity may miss a round on another schedule. The node's setting, which
// an empty name selects, may be any of them, and so may its choice with auto.
func mayCostEpoch(i *api.Identity, row *node.Identity, schedules []*pb.Schedule) bool {
	to := i.Spec.Schedule
	from := slices.IndexFunc(schedules, func(s *pb.Schedule) bool { return s.Name == row.Schedule })
	// An existing key may have ATXs that the node has not synced yet.
	if from < 0 || row.Epoch == 0 && row.GapOpens.IsZero() && !i.Spec.ExistingKey {
		return false
	}
	return slices.ContainsFunc(schedules, func(s *pb.Schedule) bool {
		meant := to == "" || to == schedule.Auto || to == s.Name ||
			to == schedule.PhaseName(s.PhaseShift.AsDuration())
		return meant && timesOf(schedules[from]).CostsEpoch(timesOf(s))
	})
}

func timesOf(s *pb.Schedule) forecast.Schedule {
	return forecast.Schedule{Phase: s.PhaseShift.AsDuration(), Gap: s.CycleGap.AsDuration()}
}

// requestedSchedule returns that for ImportKey. It only removes a choice that the operator has seen: a snapshot may
// still lack the one that came with the identity's records.
func (c *change) requestedSchedule(row *node.Identity) string {
	if c.options.Schedule == "" && row.Options.Schedule != "" {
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
		"%s. The identity continues as it was. Undo the change, or: "+
			"kubectl -n %s annotate --overwrite identity %s %s=%s",
		strings.Join(c.costs, "; "), i.Namespace, i.Name, api.Confirm, c.value)
}
