package actions

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// resultInterval is how often the goals of running actions are checked, if they concern few identities.
const resultInterval = 2 * time.Second

// FollowActions stores the final results of running actions until ctx ends.
func (s *Server) FollowActions(ctx context.Context) error {
	var pause time.Duration
	for range s.actionsChanged.EveryVarying(ctx, func() time.Duration { return pause }) {
		pause = s.concludeActions(ctx)
	}
	return nil
}

// concludeActions stores the result of each running action whose work has ended. It returns when to do so again.
func (s *Server) concludeActions(ctx context.Context) time.Duration {
	idle := contract.RepairInterval(s.Node.Network.LayerDuration) // another gateway may start an action, and stop
	running, err := s.readRunning(ctx)
	if err != nil {
		s.Log.Debug("running actions not read", telemetry.KeyErr, err) // the status reports the database
		return idle
	}
	if len(running) == 0 {
		return idle
	}
	identities, shortest := 0, resultInterval
	for i := range running {
		progress, err := s.checkGoal(ctx, &running[i])
		identities += progress.identities
		if err == nil && progress.open == 0 {
			_, err = request(ctx, s.Node, contract.Audit(), contract.AuditRequest{
				ID: running[i].ID, Concludes: true, Error: progress.failure(), Cancelled: progress.isCancelled,
			})
		}
		if err != nil && ctx.Err() == nil {
			s.Log.Warn("checking the result of an action failed; retrying", "id", running[i].ID, telemetry.KeyErr, err)
			shortest = idle
		}
	}
	return contract.ScanInterval(shortest, identities)
}

func (s *Server) readRunning(ctx context.Context) ([]activation.RunningAction, error) {
	ctx, cancel := s.Node.Bound(ctx)
	defer cancel()
	return activation.RunningActions(ctx, s.Node.DB)
}

// checkGoal compares the goal of an action with one snapshot of the database.
func (s *Server) checkGoal(ctx context.Context, action *activation.RunningAction) (p progress, _ error) {
	var goal contract.ActionGoal
	if err := protobuf.Unmarshal(action.Goal, &goal); err != nil {
		p.fail(fmt.Sprintf("its result is unknown, because its goal cannot be read: %v", err))
		return p, nil
	}
	err := s.Node.Snapshot(ctx, func(q store.Querier) error {
		found, err := s.readEvidence(ctx, q, &goal)
		if err == nil {
			p = found.progressTowards(&goal, action.At)
		}
		return err
	})
	return p, err
}

func (s *Server) readEvidence(ctx context.Context, q store.Querier, goal *contract.ActionGoal) (*evidence, error) {
	ids := slices.Concat(goal.Moved, goal.Initialized)
	for _, deletion := range goal.Deletions {
		ids = append(ids, deletion.Node)
	}
	if len(goal.Drained) > 0 { // these include all identities on drained disks
		unsettled, err := activation.Unsettled(ctx, q)
		if err != nil {
			return nil, err
		}
		ids = append(ids, unsettled...)
	}
	e, err := s.readPlans(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	if names := slices.Concat(goal.Drained, goal.DeletedFrom); len(names) > 0 {
		if e.named, err = activation.Disks(ctx, q, names); err != nil {
			return nil, err
		}
	}
	if e.inits, err = activation.RequestedTasks(ctx, q, contract.PostInit, goal.Initialized); err != nil {
		return nil, err
	}
	e.checks, err = activation.RequestedTasks(ctx, q, contract.PostCheck, goal.Checked)
	return e, err
}

// readPlans reads the disks, and decides for some identities as activation does.
func (s *Server) readPlans(ctx context.Context, q store.Querier, ids []wire.NodeID) (*evidence, error) {
	disks, now, err := activation.DisksNow(ctx, q)
	if err != nil {
		return nil, err
	}
	datasets, err := activation.Datasets(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	network := &s.Node.Network
	e := &evidence{plans: make(map[wire.NodeID]*inventory.Plan), farm: &inventory.Farm{
		Disks: disks, Now: now, Unit: s.bytesOf(1),
		Epoch: network.LayerDuration * time.Duration(network.LayersPerEpoch),
	}}
	for i := range datasets {
		e.plans[datasets[i].Node] = e.farm.Decide(&datasets[i])
	}
	return e, nil
}

func (s *Server) bytesOf(units uint32) uint64 {
	return uint64(units) * s.Node.Network.Post.LabelsPerUnit * post.LabelSize
}
