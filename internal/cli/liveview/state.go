package liveview

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/wire"
)

// State is a snapshot of the network, for the view. It must not be modified.
type State struct {
	Now            time.Time
	Clock          layerclock.Clock
	LayersPerEpoch uint32
	Identities     []Identity
	// Layers are the latest layers with an output of hare or a block, ascending.
	Layers []Layer
	// Balance is the coinbase's, in smidge.
	Balance  uint64
	Coinbase string
	// Stalled is the reason why the network makes no blocks; empty if it does.
	Stalled string
	// Problem is the reason why the state could not be read; empty if it was.
	Problem string
}

// Identity is an identity's progress.
type Identity struct {
	activation.IdentityStep
	// Labels of Total exist, while PoST data is initialized.
	Labels, Total uint64
	// Rate is in labels per second; 0 if it is not known yet.
	Rate float64
}

// Layer is the result of a layer.
type Layer struct {
	ID        wire.LayerID
	Ballots   int64
	Decided   bool
	Output    wire.BlockID
	Certified bool
	Applied   bool
	Block     wire.BlockID
	StateRoot wire.Hash32
}

// layer returns the current layer; started is false before genesis.
func (s *State) layer() (now wire.LayerID, started bool) {
	return s.Clock.LayerAt(s.Now), !s.Now.Before(s.Clock.Genesis)
}

// last returns the latest layer with a result.
func (s *State) last() Layer {
	if len(s.Layers) == 0 {
		return Layer{}
	}
	return s.Layers[len(s.Layers)-1]
}

// settled reports whether no further changes of a layer are expected.
func (s *State) settled(l *Layer) bool {
	now, _ := s.layer()
	return l.Applied && (l.Certified || now > l.ID)
}

// done returns the completed part of a step, from 0 to 1, and its remaining time. known is
// false if the step has no estimate.
func (i *Identity) done(now time.Time) (part float64, left time.Duration, known bool) {
	if i.Step == activation.StepInit && i.Total > 0 {
		part = min(float64(i.Labels)/float64(i.Total), 1)
		if i.Rate > 0 {
			left = time.Duration(float64(i.Total-min(i.Labels, i.Total)) / i.Rate * float64(time.Second))
		}
		return part, left, true
	}
	if i.Until.IsZero() || i.Since.IsZero() || !i.Until.After(i.Since) {
		return 0, 0, false
	}
	part = float64(now.Sub(i.Since)) / float64(i.Until.Sub(i.Since))
	return min(max(part, 0), 1), max(i.Until.Sub(now), 0), true
}

// stepText describes a step for users.
func stepText(s activation.Step, publish wire.EpochID) string {
	switch s {
	case activation.StepRetired:
		return "retired"
	case activation.StepStopped:
		return "stopped by its operator"
	case activation.StepWaitData:
		return "waiting for its PoST data"
	case activation.StepInit:
		return "initializing"
	case activation.StepInitialPost:
		return "creating the initial PoST"
	case activation.StepWaitSync:
		return "waiting for sync"
	case activation.StepWaitWindow:
		return "waiting for the PoET's registration window"
	case activation.StepRegister:
		return "registering with the PoET"
	case activation.StepWaitPoet:
		return "waiting for the PoET's proof"
	case activation.StepProve:
		return "proving"
	case activation.StepWaitPublish:
		return "waiting to publish"
	case activation.StepPublish:
		return "publishing its ATX"
	case activation.StepPublished:
		return "ATX of epoch " + publish.String() + " published"
	}
	return string(s)
}
