package syncing

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/wire"
)

// lengths has the lengths of peers' lists of one epoch, from which the status estimates how many ATXs remain.
type lengths struct {
	publish wire.EpochID
	ofPeer  map[peer.ID]int
}

// recordLength records the length of a peer's list, unless a later epoch has been listed.
func (s *Syncer) recordLength(publish wire.EpochID, from peer.ID, length int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	outdated := publish < s.listed.publish || s.state.ATXSynced()
	if length == 0 || outdated {
		return
	}
	if publish > s.listed.publish {
		s.listed = lengths{publish, make(map[peer.ID]int)}
	}
	s.listed.ofPeer[from] = length
}

// Position is how far a node has synced.
type Position struct {
	Sync      catchup.Sync
	ATXSynced bool
	// Complete is the last layer whose ballots were fetched, and Processed the last one that consensus has processed.
	Complete, Processed wire.LayerID
}

// Position returns how far the node has synced.
func (s *Syncer) Position() Position {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := Position{s.state.Sync(), s.state.ATXSynced(), s.lastComplete, s.processed}
	if p.Sync == catchup.Synced && !s.status().Synced {
		p.Sync = catchup.NotSynced
	}
	return p
}

// Report returns Status, with the view of the network, and with the size of the epoch whose ATXs are being fetched.
// That is the median of the lists, because a peer may lie.
func (s *Syncer) Report() contract.GossipReply {
	now := s.deps.Now() // first, so that the status knows of each jump before this time
	reply := s.Status()
	if reply.ClockTolerance > 0 {
		reply.Time = now
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	reply.Network = s.view
	if all := slices.Sorted(maps.Values(s.listed.ofPeer)); len(all) > 0 && !reply.ATXSynced {
		reply.ListedEpoch = s.listed.publish
		reply.ListedATXs = uint32(all[(len(all)-1)/2])
	}
	return reply
}
