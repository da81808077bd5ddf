package monitor

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// The steps of pb.Sync.
const (
	stepATXs      = "atxs"
	stepLayers    = "layers"
	stepListening = "listening"
)

// paceWindow is the least time over which the speed of a sync is averaged, once it has run for that long. At mainnet's
// size, the layers that are processed together take minutes.
const paceWindow = 15 * time.Minute

// pace estimates the remaining time of a sync from the progress that it has seen.
type pace struct {
	step string
	// The speed is measured since older, which newer replaces after paceWindow.
	older, newer sample
}

type sample struct {
	at   time.Time
	done uint64
}

// storedATXs has the number of all ATXs, and of those of the epoch that is being fetched.
type storedATXs struct{ all, listed int64 }

// readATXs counts the ATXs while they are fetched.
func (v *vitals) readATXs(ctx context.Context, n *node.Node) error {
	if v.peers.ATXSynced || v.peers.Synced {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, vitalsTimeout)
	defer cancel()
	all, e1 := activation.CountATXs(ctx, n.DB, nil)
	listed, e2 := activation.CountATXs(ctx, n.DB, &v.peers.ListedEpoch)
	if err := cmp.Or(e1, e2); err != nil {
		return err
	}
	v.atxs = storedATXs{all, listed}
	return nil
}

// syncStep returns the step of a node in an epoch, without the speed; nil if it is synced, or if that is unknown.
func (v *vitals) syncStep(epoch wire.EpochID) *pb.Sync {
	switch g := &v.peers; {
	case v.bus != nil || v.gossip != nil || g.Synced:
		return nil
	case g.Listening:
		return &pb.Sync{Step: stepListening, Progress: &pb.Progress{}}
	case g.ATXSynced:
		done := uint64(v.layers.Processed)
		total := uint64(v.layers.Current)
		return &pb.Sync{Step: stepLayers, Progress: &pb.Progress{Done: min(done, total), Total: total}}
	case g.ListedATXs == 0:
		return &pb.Sync{Step: stepATXs, Progress: &pb.Progress{Done: uint64(v.atxs.all)}}
	default:
		size := int64(g.ListedATXs)
		later := max(int64(epoch)-int64(g.ListedEpoch)-1, 0)
		total := v.atxs.all + max(size-v.atxs.listed, 0) + size*later
		return &pb.Sync{Step: stepATXs, Progress: &pb.Progress{Done: uint64(v.atxs.all), Total: uint64(total)}}
	}
}

// estimate sets the speed and the ETA of a step, which may be nil. The network adds a layer in each layerTime.
func (p *pace) estimate(s *pb.Sync, now time.Time, layerTime time.Duration) *pb.Sync {
	last := sample{now, s.GetProgress().GetDone()}
	if s.GetStep() != p.step || last.done < p.newer.done {
		*p = pace{step: s.GetStep(), older: last, newer: last}
	}
	if now.Sub(p.newer.at) >= paceWindow {
		p.older = p.newer
		p.newer = last
	}
	if last.done == p.older.done || !now.After(p.older.at) {
		return s
	}
	progress := s.Progress
	progress.PerSecond = float64(last.done-p.older.done) / now.Sub(p.older.at).Seconds()
	gain := progress.PerSecond
	if s.Step == stepLayers {
		gain -= 1 / layerTime.Seconds()
	}
	if gain > 0 && progress.Total > 0 {
		progress.Eta = timestamppb.New(outlook.End(now, float64(progress.Total-progress.Done), gain))
	}
	return s
}
