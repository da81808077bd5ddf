package catchup

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Sync is the node's sync state.
type Sync uint8

// States; see the package's comment.
const (
	NotSynced Sync = iota
	GossipSync
	Synced
)

func (s Sync) String() string {
	return [...]string{"notSynced", "gossipSync", "synced"}[min(s, Synced)]
}

// Params are the parameters of spec 08 §15.3.
type Params struct {
	EffectiveGenesis wire.LayerID
	LayersPerEpoch   uint32
	Threshold        uint32 // number of layers behind from which on a node is not synced
	GossipDuration   time.Duration
}

// Progress has the last layers of the stages of syncing.
type Progress struct {
	Current    wire.LayerID // current layer
	LastSynced wire.LayerID // last layer with complete data
	Processed  wire.LayerID // last processed layer
	Verified   wire.LayerID // last layer that votes have decided, at least the effective genesis
	StateError bool         // the last state run had an error
}

// State computes the node's sync state.
type State struct {
	params    Params
	sync      Sync
	atxSynced bool
	target    time.Time // when gossip sync may end
}

// NewState returns a state that is not synced.
func NewState(params Params) *State { return &State{params: params} }

// Resume makes a new state synced, for a node that was synced a moment ago.
func (s *State) Resume() {
	s.sync = Synced
	s.atxSynced = true
}

// Isolate updates the state of a node that has had no peers for so long that it has missed messages. Before the first
// ballots there are none to miss.
func (s *State) Isolate(current wire.LayerID) {
	if current > s.params.EffectiveGenesis {
		s.sync = NotSynced
	}
}

// Sync returns the current sync state.
func (s *State) Sync() Sync { return s.sync }

// Listens reports whether gossip is processed.
func (s *State) Listens() bool { return s.sync != NotSynced }

// ATXSynced reports whether gossip of ATXs and malfeasance proofs is processed.
func (s *State) ATXSynced() bool { return s.atxSynced }

// SetATXSynced enables ATXSynced permanently.
func (s *State) SetATXSynced() { s.atxSynced = true }

// BeforeRun updates the state before a sync run, because new layers may have started.
func (s *State) BeforeRun(p Progress) {
	switch {
	case p.Current <= s.params.EffectiveGenesis:
		s.sync = Synced
		if p.Current.Epoch(s.params.LayersPerEpoch) == 0 {
			s.atxSynced = true
		}
	case s.tooFarBehind(p):
		s.sync = NotSynced
	}
}

// AfterRun updates the state with the result of a sync run.
func (s *State) AfterRun(now time.Time, ok bool, p Progress) {
	complete := ok && dataSynced(p) && s.stateSynced(p)
	switch s.sync {
	case Synced:
		if !ok && s.tooFarBehind(p) {
			s.sync = NotSynced
		}
	case GossipSync:
		if !complete {
			s.target = now.Add(s.params.GossipDuration)
		} else if !now.Before(s.target) {
			s.sync = Synced
		}
	case NotSynced:
		if complete {
			s.sync = GossipSync
			s.target = now.Add(s.params.GossipDuration)
		}
	}
}

func (s *State) tooFarBehind(p Progress) bool {
	return p.Current > p.LastSynced && uint32(p.Current-p.LastSynced) >= s.params.Threshold
}

func dataSynced(p Progress) bool { return p.Current <= 1 || p.LastSynced >= p.Current-1 }

func (s *State) stateSynced(p Progress) bool {
	return p.Current <= s.params.EffectiveGenesis || p.Processed >= p.Current-1 && !p.StateError
}
