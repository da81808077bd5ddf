package bootstrap

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// atxsAtOnce is the number of ATXs in a request to gossip.
const atxsAtOnce = 1024

var errUnavailable = errors.New("some ATXs are not available")

// fetch gets the unknown ATXs of active sets. What fails is repeated at the next poll.
func (u *Updater) fetch(ctx context.Context) {
	u.mu.Lock()
	epochs := slices.Sorted(maps.Keys(u.missing))
	u.mu.Unlock()
	for _, epoch := range epochs {
		if err := u.fetchEpoch(ctx, epoch); err != nil {
			u.deps.Log.Debug("fetching ATXs of a bootstrap document failed; retrying", telemetry.KeyEpoch, epoch,
				telemetry.KeyErr, err)
			continue
		}
		u.mu.Lock()
		delete(u.missing, epoch)
		u.mu.Unlock()
	}
}

// fetchEpoch continues after ATXs that no peer has, so that they do not hide the others.
func (u *Updater) fetchEpoch(ctx context.Context, epoch wire.EpochID) error {
	set, err := u.deps.DB.BootstrapSet(ctx, epoch)
	if set == nil {
		return err
	}
	var unavailable error
	err = u.deps.DB.ActiveSetIDs(ctx, set.ID, func(ids []wire.ATXID) error {
		unknown, err := u.deps.Unknown(epoch, ids)
		if err != nil {
			return err
		}
		for part := range slices.Chunk(unknown, atxsAtOnce) {
			stored, err := u.deps.Fetch(ctx, part)
			if err != nil {
				return err
			}
			if !stored {
				unavailable = errUnavailable
			}
		}
		return nil
	})
	return errors.Join(err, unavailable)
}
