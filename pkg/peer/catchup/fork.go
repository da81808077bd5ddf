package catchup

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of a search.
var (
	ErrPeerChanged = errors.New("peer changed its hashes")
	ErrNodeChanged = errors.New("node changed its hashes")
	ErrHashCount   = errors.New("peer sent another number of hashes")
	ErrNoHash      = errors.New("node has no hash for the layer")
	ErrNoLayers    = errors.New("no layers to search between")
)

// Hashes returns the local aggregated hashes.
type Hashes interface {
	Hash(layer wire.LayerID) (wire.Hash32, bool)
}

// agreement is the last layer on which a peer and the node agreed.
type agreement struct {
	layer wire.LayerID
	hash  wire.Hash32
	at    time.Time
}

// dispute is a peer's hash whose data was already imported.
type dispute struct {
	layer wire.LayerID
	hash  wire.Hash32
}

// ForkFinder caches agreements and disputes, and starts searches (spec 08 §9). It is
// not safe for concurrent use.
type ForkFinder struct {
	effectiveGenesis wire.LayerID
	agreements       map[peer.ID]agreement
	resynced         map[dispute]time.Time
}

// NewForkFinder returns a finder with an empty cache.
func NewForkFinder(effectiveGenesis wire.LayerID) *ForkFinder {
	return &ForkFinder{effectiveGenesis, map[peer.ID]agreement{}, map[dispute]time.Time{}}
}

// Agree records that the node and a peer have the same hash at a layer.
func (f *ForkFinder) Agree(now time.Time, id peer.ID, layer wire.LayerID, hash wire.Hash32) {
	f.agreements[id] = agreement{layer, hash, now}
}

// ClearAgreements removes all cached agreements.
func (f *ForkFinder) ClearAgreements() { clear(f.agreements) }

// Opinion is a peer's aggregated hash of the previous layer.
type Opinion struct {
	Peer peer.ID
	Hash wire.Hash32 // zero if the peer has none
}

// Worth reports whether an opinion on a layer's hash requires a search. It records an
// agreement. used has the peers from which data was already imported in this run.
func (f *ForkFinder) Worth(
	now time.Time, layer wire.LayerID, local wire.Hash32, o Opinion, used map[peer.ID]struct{},
) bool {
	if _, requested := used[o.Peer]; requested || wire.IsZero(o.Hash) {
		return false
	}
	if o.Hash == local {
		f.Agree(now, o.Peer, layer, local)
		return false
	}
	_, known := f.resynced[dispute{layer, o.Hash}]
	return !known
}

// Resynced records that the data of a hash was imported.
func (f *ForkFinder) Resynced(now time.Time, layer wire.LayerID, hash wire.Hash32) {
	f.resynced[dispute{layer, hash}] = now
}

// Purge removes cached entries from before a time, except agreements with the peers in
// use.
func (f *ForkFinder) Purge(before time.Time, inUse []peer.ID) {
	maps.DeleteFunc(f.agreements, func(id peer.ID, a agreement) bool {
		return a.at.Before(before) && !slices.Contains(inUse, id)
	})
	maps.DeleteFunc(f.resynced, func(_ dispute, at time.Time) bool { return at.Before(before) })
}

// Search finds the fork with one peer before one disputed layer.
type Search struct {
	finder   *ForkFinder
	peer     peer.ID
	local    Hashes
	from, to point
	request  wire.MeshHashRequest
	done     bool
	fork     wire.LayerID
	err      error
}

type point struct {
	layer wire.LayerID
	hash  wire.Hash32
}

// Search starts a search at the last agreement with the peer, or at genesis. hash is
// the peer's hash at the layer. The caller sends the requests of Next and passes the
// responses to Receive.
func (f *ForkFinder) Search(id peer.ID, layer wire.LayerID, hash wire.Hash32, local Hashes) *Search {
	s := &Search{finder: f, peer: id, local: local, to: point{layer, hash}}
	s.narrow(s.to)
	return s
}

// Next returns the next request; ok is false when the search has ended.
func (s *Search) Next() (request wire.MeshHashRequest, ok bool) { return s.request, !s.done }

// Fork returns the last common layer. The error is one of this package, or the error of
// Fail.
func (s *Search) Fork() (wire.LayerID, error) { return s.fork, s.err }

// Fail ends the search after a failed request.
func (s *Search) Fail(err error) { s.end(0, err) }

func (s *Search) end(fork wire.LayerID, err error) {
	s.done = true
	s.fork = fork
	s.err = err
}

// narrow continues the search before a point where the peer differs.
func (s *Search) narrow(to point) {
	from, ok := s.start(to.layer)
	switch {
	case !ok:
		s.end(0, fmt.Errorf("%w %s", ErrNoHash, s.finder.effectiveGenesis))
	case to.layer <= from.layer:
		s.end(0, fmt.Errorf("%w: from %s to %s", ErrNoLayers, from.layer, to.layer))
	case from.layer+1 == to.layer:
		s.end(from.layer, nil)
	default:
		s.from = from
		s.to = to
		s.request = fetch.NewMeshHashRequest(from.layer, to.layer)
	}
}

// start returns the start of the search: the agreement with the peer if it is below and
// the node still has that hash, else genesis.
func (s *Search) start(below wire.LayerID) (point, bool) {
	if a, ok := s.finder.agreements[s.peer]; ok {
		local, known := s.local.Hash(a.layer)
		stillAgreed := known && local == a.hash
		if a.layer < below && stillAgreed {
			return point{a.layer, a.hash}, true
		}
		delete(s.finder.agreements, s.peer)
	}
	genesis := s.finder.effectiveGenesis
	hash, ok := s.local.Hash(genesis)
	return point{genesis, hash}, ok
}

// Receive processes the peer's hashes for the layers of the request.
func (s *Search) Receive(now time.Time, hashes []wire.Hash32) {
	if s.done {
		return
	}
	layers, err := fetch.MeshHashLayers(s.request)
	if err != nil {
		s.Fail(err)
		return
	}
	if len(hashes) != len(layers) {
		s.Fail(fmt.Errorf("%w: got %d, expected %d", ErrHashCount, len(hashes), len(layers)))
		return
	}
	if hashes[0] != s.from.hash || hashes[len(hashes)-1] != s.to.hash {
		delete(s.finder.agreements, s.peer)
		s.Fail(ErrPeerChanged)
		return
	}
	local := make([]wire.Hash32, len(layers))
	for i, layer := range layers {
		hash, ok := s.local.Hash(layer)
		if !ok {
			s.Fail(fmt.Errorf("%w %s", ErrNoHash, layer))
			return
		}
		local[i] = hash
	}
	s.compare(now, layers, local, hashes)
}

// compare finds the first difference. If it directly follows an agreement, the search
// ends.
func (s *Search) compare(now time.Time, layers []wire.LayerID, local, theirs []wire.Hash32) {
	diff := -1
	for i := range layers {
		if local[i] != theirs[i] {
			diff = i
			break
		}
		s.finder.Agree(now, s.peer, layers[i], local[i])
	}
	switch {
	case diff <= 0:
		s.finder.ClearAgreements()
		s.Fail(ErrNodeChanged)
	case layers[diff] == layers[diff-1]+1:
		s.end(layers[diff-1], nil)
	default:
		s.narrow(point{layers[diff], theirs[diff]})
	}
}
