package transcripts

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// store implements fetch.Store with what a node revealed in its responses.
type store struct {
	atxs         map[wire.EpochID][]wire.ATXID
	malicious    []wire.NodeID
	ballots      map[wire.LayerID][]wire.BallotID
	hashes       map[wire.LayerID]wire.Hash32
	certified    map[wire.LayerID]wire.BlockID
	certificates map[wire.BlockID][]byte
	objects      map[wire.RequestMessage][]byte
}

func newStore() *store {
	return &store{
		atxs: map[wire.EpochID][]wire.ATXID{}, ballots: map[wire.LayerID][]wire.BallotID{},
		hashes: map[wire.LayerID]wire.Hash32{}, certified: map[wire.LayerID]wire.BlockID{},
		certificates: map[wire.BlockID][]byte{}, objects: map[wire.RequestMessage][]byte{},
	}
}

func (s *store) EpochATXs(e wire.EpochID) (fetch.IDs, error)     { return fetch.IDsOf(s.atxs[e]), nil }
func (s *store) MaliciousIDs() (fetch.IDs, error)                { return fetch.IDsOf(s.malicious), nil }
func (s *store) Ballots(l wire.LayerID) ([]wire.BallotID, error) { return s.ballots[l], nil }

func (s *store) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return s.hashes, nil
}

func (s *store) Certificates(l wire.LayerID) (rows []fetch.CertificateRow, err error) {
	if block, ok := s.certified[l]; ok {
		rows = append(rows, fetch.CertificateRow{Block: block, Certified: true, Valid: true})
	}
	return rows, nil
}

func (s *store) Certificate(_ wire.LayerID, b wire.BlockID) ([]byte, error) {
	return s.certificates[b], nil
}

func (s *store) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	if !slices.Contains(contract.Hints(), hint) {
		return nil, fetch.ErrUnknownHint
	}
	out := map[wire.Hash32]fetch.Part{}
	for _, k := range keys {
		if blob := s.objects[wire.RequestMessage{Hint: hint, Hash: k}]; blob != nil {
			out[k] = fetch.Part{Size: len(blob), Data: blob[offset:min(offset+length, len(blob))]}
		}
	}
	return out, nil
}

// decode requires that raw is the only encoding of its value.
func decode[T any, P interface {
	*T
	codec.Serializer
}](t *testing.T, raw []byte) P {
	t.Helper()
	v := P(new(T))
	require.NoError(t, codec.Decode(raw, v))
	require.Equal(t, raw, codec.MustEncode(v))
	return v
}

func ids[T ~[32]byte](t *testing.T, response []byte) (list []T) {
	_, err := fetch.ReadIDs(bytes.NewReader(response), fetch.MaxIDs, func(piece []wire.Hash32) {
		for _, id := range piece {
			list = append(list, T(id))
		}
	})
	require.NoError(t, err)
	return list
}

// learn reads a response as a client does, and stores its content. Error responses have none.
func (s *store) learn(t *testing.T, protocol string, request, response []byte) {
	data, _ := fetch.ReadResponse(bytes.NewReader(response))
	if len(data) == 0 {
		return
	}
	switch protocol {
	case fetch.EpochInfo:
		s.atxs[*decode[wire.EpochID](t, request)] = ids[wire.ATXID](t, response)
	case fetch.Malicious:
		s.malicious = ids[wire.NodeID](t, response)
	case fetch.LayerBallots:
		s.ballots[*decode[wire.LayerID](t, request)] = decode[wire.LayerData](t, data).Ballots
	case fetch.MeshHashes:
		layers, err := fetch.MeshHashLayers(*decode[wire.MeshHashRequest](t, request))
		require.NoError(t, err)
		for i, hash := range ids[wire.Hash32](t, response) {
			s.hashes[layers[i]] = hash
		}
	case fetch.Opinions:
		s.learnOpinion(t, decode[wire.OpinionRequest](t, request), data)
	default:
		s.learnObjects(t, decode[wire.RequestBatch](t, request), response)
	}
}

func (s *store) learnOpinion(t *testing.T, r *wire.OpinionRequest, data []byte) {
	if r.Block != nil {
		block := decode[wire.Certificate](t, data).BlockID
		s.certified[r.Layer], s.certificates[block] = block, data
		return
	}
	o := decode[wire.LayerOpinion](t, data)
	if !wire.IsZero(o.PrevAggHash) {
		s.hashes[r.Layer-1] = o.PrevAggHash
	}
	if o.Certified != nil {
		s.certified[r.Layer] = *o.Certified
	}
}

func (s *store) learnObjects(t *testing.T, batch *wire.RequestBatch, response []byte) {
	items, err := fetch.ReadBatch(bytes.NewReader(response), batch, wire.MaxResponseData)
	require.NoError(t, err)
	for _, item := range items {
		at := slices.IndexFunc(batch.Requests, func(m wire.RequestMessage) bool { return m.Hash == item.Hash })
		require.Equal(t, item.Hash, idOf(t, batch.Requests[at].Hint, item.Data))
		s.objects[batch.Requests[at]] = item.Data
	}
}

func idOf(t *testing.T, hint wire.Hint, raw []byte) wire.Hash32 {
	switch hint {
	case wire.HintATX:
		return wire.Hash32(decode[wire.ActivationTxV1](t, raw).ID())
	case wire.HintBallot:
		return wire.Pad32(decode[wire.Ballot](t, raw).ID())
	case wire.HintBlock:
		return wire.Pad32(decode[wire.InnerBlock](t, raw).ID())
	case wire.HintPoet:
		return wire.Hash32(decode[wire.PoetProofMessage](t, raw).Ref())
	case wire.HintActiveSet:
		return wire.HashATXList(decode[wire.EpochActiveSet](t, raw).Set)
	}
	require.Equal(t, wire.HintTX, hint)
	return wire.Hash32(wire.NewRawTx(raw).ID)
}
