package monitor

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The steps of pb.Sync, in their order.
const (
	stepATXs      = "atxs"
	stepLayers    = "layers"
	stepListening = "listening"
)

// storedATXs counts the ATXs that the node has: in all epochs, and in the epoch that is being fetched.
type storedATXs struct{ all, inListedEpoch int64 }

// countATXs counts the stored ATXs, but only while the sync fetches ATXs.
func (h *nodeHealth) countATXs(ctx context.Context, q store.Querier) error {
	if h.peers.ATXSynced || h.peers.Synced {
		return nil
	}
	all, err := activation.CountATXs(ctx, q, nil) // nil selects all epochs
	if err != nil {
		return err
	}
	inListedEpoch, err := activation.CountATXs(ctx, q, &h.peers.ListedEpoch)
	if err != nil {
		return err
	}
	h.atxs = storedATXs{all: all, inListedEpoch: inListedEpoch}
	return nil
}

// syncStep returns how far the sync is, without its speed. It returns nil if the node is synced, or if that is unknown.
func (h *nodeHealth) syncStep(current wire.EpochID) *pb.Sync {
	switch {
	case !h.gossipReplied() || h.peers.Synced:
		return nil
	case h.peers.Listening:
		return &pb.Sync{Step: stepListening, Progress: &pb.Progress{}}
	case h.peers.ATXSynced:
		done := min(h.layers.Processed, h.layers.Current)
		return &pb.Sync{Step: stepLayers, Progress: &pb.Progress{Done: uint64(done), Total: uint64(h.layers.Current)}}
	default:
		progress := &pb.Progress{Done: uint64(h.atxs.all), Total: h.estimateATXs(current)}
		return &pb.Sync{Step: stepATXs, Progress: progress}
	}
}

// estimateATXs returns how many ATXs all past epochs have; 0 is unknown. Peers list the ATXs of one epoch at a time, so
// we assume that each later epoch is as large as the listed epoch.
func (h *nodeHealth) estimateATXs(current wire.EpochID) uint64 {
	perEpoch := int64(h.peers.ListedATXs)
	if perEpoch == 0 {
		return 0
	}
	missingInListedEpoch := max(perEpoch-h.atxs.inListedEpoch, 0)
	laterEpochs := max(int64(current)-int64(h.peers.ListedEpoch)-1, 0)
	return uint64(h.atxs.all + missingInListedEpoch + perEpoch*laterEpochs)
}

// speedWindow is the least time over which the speed of a sync is averaged, once it has run for that long. At mainnet's
// size, the layers that are processed together take minutes.
const speedWindow = 15 * time.Minute

// syncSpeed is a moving average of the speed of the current step of a sync.
type syncSpeed struct {
	step string
	// The speed is measured since older, which newer replaces after speedWindow.
	older, newer sample
}

type sample struct {
	at   time.Time
	done uint64
}

// estimate records the progress of a step, and returns the step with its speed and its ETA. The step may be nil.
func (s *syncSpeed) estimate(step *pb.Sync, now time.Time, layerDuration time.Duration) *pb.Sync {
	perSecond := s.record(step.GetStep(), sample{at: now, done: step.GetProgress().GetDone()})
	if perSecond == 0 {
		return step
	}
	progress := step.Progress
	progress.PerSecond = perSecond

	catchUpSpeed := perSecond
	if step.Step == stepLayers { // the network adds layers meanwhile
		catchUpSpeed -= 1 / layerDuration.Seconds()
	}
	if catchUpSpeed > 0 && progress.Total > 0 {
		progress.Eta = timestamppb.New(outlook.End(now, float64(progress.Total-progress.Done), catchUpSpeed))
	}
	return step
}

// record adds a sample, and returns the average progress in a second; 0 is unknown.
func (s *syncSpeed) record(step string, latest sample) float64 {
	restarted := step != s.step || latest.done < s.newer.done
	if restarted {
		*s = syncSpeed{step: step, older: latest, newer: latest}
	}
	if latest.at.Sub(s.newer.at) >= speedWindow {
		s.older = s.newer
		s.newer = latest
	}
	elapsed := latest.at.Sub(s.older.at)
	if elapsed <= 0 {
		return 0
	}
	return float64(latest.done-s.older.done) / elapsed.Seconds()
}
