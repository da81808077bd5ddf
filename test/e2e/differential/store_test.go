package differential_test

import (
	"sync"

	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/peerhost"
)

// store is the fetch.Store of a scripted peer. The store of a case also serves the shared one. Only the peer of a case
// has its unusual objects, so that no other peer is blamed for them.
type store struct {
	*lists
	shared       *store
	objects      sync.Map
	certificates sync.Map
}

// lists come from the history. They do not change once a peer exists.
type lists struct {
	atxs    map[wire.EpochID][]wire.ATXID
	ballots map[wire.LayerID][]wire.BallotID
}

func (s *store) put(hash wire.Hash32, raw []byte) { s.objects.Store(hash, raw) }

// withhold stops serving an object until the returned function is called.
func (s *store) withhold(hash wire.Hash32) (release func()) {
	raw, _ := s.objects.LoadAndDelete(hash)
	return func() { s.objects.Store(hash, raw) }
}

func (s *store) get(hash wire.Hash32) []byte {
	if s == nil {
		return nil
	}
	if raw, ok := s.objects.Load(hash); ok {
		return raw.([]byte)
	}
	return s.shared.get(hash)
}

func (s *store) EpochATXs(e wire.EpochID) (fetch.IDs, error) { return fetch.IDsOf(s.atxs[e]), nil }

func (s *store) MaliciousIDs() (fetch.IDs, error) { return fetch.IDsOf[wire.NodeID](nil), nil }

func (s *store) Ballots(l wire.LayerID) ([]wire.BallotID, error) { return s.ballots[l], nil }

func (s *store) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return nil, nil
}

func (s *store) Certificates(l wire.LayerID) ([]fetch.CertificateRow, error) {
	raw, ok := s.certificates.Load(l)
	if !ok {
		return nil, nil
	}
	return []fetch.CertificateRow{{Block: wire.BlockID(raw.([]byte)), Certified: true, Valid: true}}, nil
}

func (s *store) Certificate(l wire.LayerID, _ wire.BlockID) ([]byte, error) {
	found, _ := s.certificates.Load(l)
	raw, _ := found.([]byte)
	return raw, nil
}

func (s *store) Parts(_ wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	return peerhost.Parts(s.get, keys, offset, length), nil
}
