package bootstrap

import (
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

// beaconLead limits the time in which identities know a beacon, and can still choose the nonces of their ATXs.
const beaconLead = 6 * time.Hour

// timetable has the epochs and the times of documents.
type timetable struct{ *network.Params }

// firstEpoch is the epoch of the first ballots.
func (t timetable) firstEpoch() wire.EpochID { return t.Epoch(t.EffectiveGenesis() + 1) }

func (t timetable) start(epoch wire.EpochID) time.Time { return t.Clock().Start(t.FirstLayer(epoch)) }

// hasProtocol reports whether the beacon protocol runs for an epoch. It begins with the epoch before (spec 05 §12).
func (t timetable) hasProtocol(epoch wire.EpochID) bool {
	return t.HasBeaconProtocol(epoch) && t.FirstLayer(epoch-1) > t.EffectiveGenesis()
}

// due returns the time from which a document may be published. An active set should be complete, and yet arrive
// before nodes prepare their own. A beacon must not replace one that the protocol is still computing. Without that
// protocol it comes early, so that the servers may be down while the epoch begins.
func (t timetable) due(epoch wire.EpochID, kind bootstrap.Suffix) time.Time {
	quarter := t.LayerDuration * time.Duration(t.LayersPerEpoch) / 4
	due := t.start(epoch).Add(-max(t.LayerDuration, min(2*t.ActiveSet.Window, quarter)))
	if kind != bootstrap.BeaconOnly {
		return due
	}
	if !t.hasProtocol(epoch) {
		return t.start(epoch).Add(-max(t.LayerDuration, min(beaconLead, quarter)))
	}
	if ended := t.start(epoch - 1).Add(t.Beacon.Duration() + t.LayerDuration/2); ended.After(due) {
		return ended
	}
	return due
}

// beaconDelay returns how long a beacon waits in an epoch that has begun. Ballots show that others have a beacon, and
// another one would devalue them. But if they are too few for nodes to adopt their beacon (spec 05 §18.2), they must
// not cost the network an epoch.
func (t timetable) beaconDelay(ballots bool) time.Duration {
	if !ballots {
		return t.LayerDuration
	}
	return t.LayerDuration * time.Duration(2+2*t.Beacon.SyncWeightUnits/max(t.LayerAverageSize, 1))
}
