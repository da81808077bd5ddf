package bench

import (
	"context"
	"errors"
	"fmt"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checkDuties asks the hub whether the farm has done all its work in the measured layers. Otherwise its costs would
// mean nothing.
func (t *trial) checkDuties(ctx context.Context) error {
	hub := t.hub.Members()[0]
	last := t.params.FirstLayer(measuredEpoch+1) - 1
	waiting, cancel := context.WithTimeout(ctx, 3*t.layer)
	defer cancel()
	err := testnet.Await(waiting, func() error {
		if applied := hub.Status(waiting).Applied; wire.LayerID(applied) < last {
			return fmt.Errorf("the hub has applied layer %d, expected layer %d", applied, last)
		}
		return nil
	})
	conn, errDial := hub.Dial()
	if err := errors.Join(err, errDial); err != nil {
		return err
	}
	return errors.Join(t.checkATXs(ctx, conn, measuredEpoch), t.checkRewards(ctx, conn, measuredEpoch),
		t.checkATXs(ctx, conn, measuredEpoch+1))
}

// checkQuiet fails if the ATXs of measuredEpoch are still being made. Their cost would count as that of each layer.
func (t *trial) checkQuiet(ctx context.Context) error {
	conn, err := t.hub.Members()[0].Dial()
	if err == nil {
		err = t.checkATXs(ctx, conn, measuredEpoch)
	}
	if err != nil {
		return fmt.Errorf("after the first layer of the epoch: %w", err)
	}
	return nil
}

// checkATXs fails unless each identity has published an ATX in an epoch.
func (t *trial) checkATXs(ctx context.Context, hub *grpc.ClientConn, epoch wire.EpochID) error {
	request := &v2.ActivationsCountRequest{Epoch: new(uint32(epoch))}
	reply, err := v2.NewActivationServiceClient(hub).ActivationsCount(ctx, request)
	if err == nil && int(reply.Count) != t.identities {
		err = fmt.Errorf("epoch %d has %d ATXs, expected %d", epoch, reply.Count, t.identities)
	}
	return err
}

// checkRewards fails unless each identity has earned in an epoch, and each layer has paid some. From 400 identities
// on, each has one eligibility in an epoch, so that none was lost.
func (t *trial) checkRewards(ctx context.Context, hub *grpc.ClientConn, epoch wire.EpochID) error {
	earners := make(map[wire.NodeID]bool)
	for layer := t.params.FirstLayer(epoch); layer < t.params.FirstLayer(epoch+1); layer++ {
		paid, err := rewarded(ctx, hub, layer)
		if err != nil {
			return err
		}
		if len(paid) == 0 {
			return fmt.Errorf("layer %d has no rewards", layer)
		}
		for _, id := range paid {
			earners[id] = true
		}
	}
	if len(earners) != t.identities {
		return fmt.Errorf("%d identities have earned in epoch %d, expected %d", len(earners), epoch, t.identities)
	}
	return nil
}

// rewarded returns the identities that a layer has paid.
func rewarded(ctx context.Context, node *grpc.ClientConn, layer wire.LayerID) (ids []wire.NodeID, _ error) {
	const largestPage = 100
	for {
		page, err := v2.NewRewardServiceClient(node).List(ctx, &v2.RewardRequest{
			StartLayer: uint32(layer), EndLayer: uint32(layer), Offset: uint64(len(ids)), Limit: largestPage,
		})
		if err != nil {
			return nil, fmt.Errorf("rewards of layer %d: %w", layer, err)
		}
		for _, reward := range page.Rewards {
			ids = append(ids, wire.NodeID(reward.Smesher))
		}
		if len(page.Rewards) < largestPage {
			return ids, nil
		}
	}
}
