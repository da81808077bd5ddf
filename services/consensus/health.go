package consensus

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxWaitingLayers is for how long ballots may wait for a beacon.
	maxWaitingLayers = 8
	// maxUnverifiedLayers is by how much the verified layer may be behind the clock.
	maxUnverifiedLayers = 20
	// beaconLayers is how many layers before an epoch its beacon is expected. A bootstrap document cannot come much
	// earlier, because it also has the active set.
	beaconLayers = 12
)

// findings returns what the leader has waited for too long.
func (s *Service) findings() (found []health.Finding) {
	e, params := s.engine.Load(), &s.cfg.Network
	if e == nil || s.deps.Now().Before(params.Clock().Genesis) {
		return nil
	}
	layer := params.Clock().LayerAt(s.deps.Now())
	status := e.Status()
	if status.Waiting > maxWaitingLayers {
		const waiting = "Ballots have been waiting for a beacon for {count} {layer|layers}"
		found = append(found, health.Finding{
			Code: health.BeaconMissing, Subject: waiting, Value: float64(status.Waiting),
		})
	}
	if verified := max(status.LastVerified, params.EffectiveGenesis()); layer > verified+maxUnverifiedLayers {
		found = append(found, health.Finding{Code: health.FinalityDelayed, Value: float64(layer - verified)})
	}
	if _, isKnown := e.BeaconOf(params.Epoch(layer) + 1); !isKnown && isNextBeaconDue(params, layer) {
		const late = "The epoch ends soon, and the next epoch's beacon is unknown"
		found = append(found, health.Finding{Code: health.BeaconAtRisk, Subject: late})
	}
	return found
}

func isNextBeaconDue(params *network.Params, layer wire.LayerID) bool {
	left := params.FirstLayer(params.Epoch(layer)+1) - layer
	hasProtocol := layer > params.EffectiveGenesis()+wire.LayerID(params.LayersPerEpoch)
	return hasProtocol && left < beaconLayers && 10*uint32(left) < params.LayersPerEpoch
}

// whySkipped returns the finding for layers whose duties never began. If less time has really passed since the last
// duties than those layers take, the clock has jumped.
func whySkipped(layers wire.LayerID, each, passed time.Duration) health.Finding {
	found := health.Finding{Code: health.Overloaded, Subject: "{count} {layer was|layers were} skipped"}
	if passed < time.Duration(layers)*each {
		found = health.Finding{Code: health.ClockJumped, Subject: "The clock jumped {count} {layer|layers} ahead"}
	}
	found.Value = float64(layers)
	return found
}
