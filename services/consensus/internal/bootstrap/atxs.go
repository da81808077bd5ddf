package bootstrap

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// atxsAtOnce is the number of ATXs in a request to gossip.
	atxsAtOnce = 1024
	// maxLacking is the number of unavailable ATXs that are cached. With more, each poll reads the set.
	maxLacking = 1 << 18
)

// lackingATXs has all ATXs of a set that may still be unknown.
type lackingATXs struct {
	set wire.Hash32
	ids []wire.ATXID
}

var errUnavailable = errors.New("some ATXs are not available")

// fetchMissingATXs gets the unknown ATXs of active sets. What fails is repeated at the next poll.
func (u *Updater) fetchMissingATXs(ctx context.Context) {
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

// fetchEpoch fetches the unknown ATXs of an epoch's active set, and caches those that failed, so that the next poll
// need not read the whole set. It continues after ATXs that no peer has, so that they do not hide the others.
func (u *Updater) fetchEpoch(ctx context.Context, epoch wire.EpochID) error {
	set, err := u.deps.DB.BootstrapSet(ctx, epoch)
	if err != nil {
		return err
	}
	last := u.lacking[epoch]
	var lacking []wire.ATXID
	fetch := func(ids []wire.ATXID) (err error) {
		lacking, err = u.fetchUnknown(ctx, epoch, ids, lacking)
		return err
	}
	switch {
	case set == nil:
	case set.ID == last.set:
		err = fetch(last.ids)
	default:
		err = u.deps.DB.ActiveSetIDs(ctx, set.ID, fetch)
	}
	if err != nil {
		return err
	}
	delete(u.lacking, epoch)
	if len(lacking) == 0 {
		return nil
	}
	if len(lacking) <= maxLacking {
		u.lacking[epoch] = lackingATXs{set.ID, lacking}
	}
	return errUnavailable
}

// fetchUnknown fetches the ATXs among ids that the node lacks. It appends the ids of requests that failed to lacking,
// until that has more than maxLacking. From then on a request without a reply is an error.
func (u *Updater) fetchUnknown(
	ctx context.Context, epoch wire.EpochID, ids, lacking []wire.ATXID,
) ([]wire.ATXID, error) {
	unknown, err := u.deps.Unknown(epoch, ids)
	if err != nil {
		return nil, err
	}
	for part := range slices.Chunk(unknown, atxsAtOnce) {
		stored, err := u.deps.Fetch(ctx, part)
		full := len(lacking) > maxLacking
		failed := err != nil || !stored
		switch {
		case full && err != nil:
			return nil, err
		case !full && failed:
			lacking = append(lacking, part...)
		}
	}
	return lacking, nil
}
