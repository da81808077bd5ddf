package fetch

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// CertificateRow is a stored certificate or hare output of a layer.
type CertificateRow struct {
	Block wire.BlockID
	// Certified is false for hare's output and for pruned certificates.
	Certified bool
	Valid     bool
}

// Part is a part of an object's bytes.
type Part struct {
	// Size is the length of the whole object.
	Size int
	Data []byte
}

// Store provides the objects that a server serves. A missing object is not an error.
type Store interface {
	EpochATXs(publish wire.EpochID) (IDs, error)
	// MaliciousIDs returns the identities for which Parts has a proof.
	MaliciousIDs() (IDs, error)
	Ballots(layer wire.LayerID) ([]wire.BallotID, error)
	// AggregatedHashes returns the hashes up to and including each of the layers, without missing
	// ones.
	AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error)
	Certificates(layer wire.LayerID) ([]CertificateRow, error)
	// Certificate returns the bytes of a certificate; nil if there is none.
	Certificate(layer wire.LayerID, block wire.BlockID) ([]byte, error)
	// Parts returns at most length bytes of each object, from offset on, as they were received.
	// Objects that are missing or have no bytes are omitted. It fails with ErrUnknownHint for an
	// unknown hint.
	Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]Part, error)
}

// Outcome is the result of a request.
type Outcome uint8

// Outcomes.
const (
	Dropped  Outcome = iota // the caller must close the stream, without a complete response
	Refused                 // an error response was written
	Answered                // the data was written
)

// Server handles requests. In streaming mode, the default, large responses are written
// in parts.
type Server struct {
	Store     Store
	Streaming bool
}

// errUndecodable means that a streaming server drops the request without a response.
var errUndecodable = errors.New("undecodable request")

// Serve writes the response to a request of a protocol. The error is the reason for
// another outcome than Answered. It wraps ErrStore if the store failed; then the peer gets no
// details.
func (s *Server) Serve(w io.Writer, protocol string, request []byte) (Outcome, error) {
	r := &response{w: w}
	err := s.serve(r, protocol, request)
	streaming := s.Streaming && streamed(protocol)
	switch {
	case err == nil:
		return Answered, nil
	case r.started: // an error text cannot follow a part of the data
		return Dropped, err
	case streaming && errors.Is(err, errUndecodable): // go-spacemesh sends nothing either (spec 08 §5.3)
		return Dropped, err
	}
	text := err
	if errors.Is(err, ErrStore) {
		text = ErrStore
	}
	if e := WriteResponse(r.w, nil, text); e != nil {
		return Dropped, errors.Join(err, e)
	}
	return Refused, err
}

func streamed(protocol string) bool { return protocol != LayerBallots && protocol != Opinions }

func (s *Server) serve(r *response, protocol string, request []byte) error {
	switch protocol {
	case EpochInfo:
		return s.epochInfo(r, request)
	case Malicious:
		ids, err := s.Store.MaliciousIDs()
		if err != nil {
			return storeFailed(err)
		}
		return r.ids(ids)
	case MeshHashes:
		return s.meshHashes(r, request)
	case LayerBallots:
		return s.layerBallots(r, request)
	case Opinions:
		return s.opinion(r, request)
	case ByHash, ActiveSet:
		return s.batch(r, request, protocol == ActiveSet)
	}
	return fmt.Errorf("unknown protocol %q", protocol)
}

func decode(request []byte, v codec.Serializer) error {
	if err := codec.Decode(request, v); err != nil {
		return fmt.Errorf("%w: %w", errUndecodable, err)
	}
	return nil
}

func (s *Server) epochInfo(r *response, request []byte) error {
	var epoch wire.EpochID
	if err := decode(request, &epoch); err != nil {
		return err
	}
	ids, err := s.Store.EpochATXs(epoch)
	if err != nil {
		return storeFailed(err)
	}
	return r.ids(ids)
}

func (s *Server) meshHashes(r *response, request []byte) error {
	var m wire.MeshHashRequest
	if err := decode(request, &m); err != nil {
		return err
	}
	layers, err := MeshHashLayers(m)
	if err != nil {
		return err
	}
	stored, err := s.Store.AggregatedHashes(layers)
	if err != nil {
		return storeFailed(err)
	}
	hashes := make([]wire.Hash32, len(layers))
	for i, layer := range layers {
		hash, ok := stored[layer]
		if !ok {
			return fmt.Errorf("%w: aggregated hash of layer %s", ErrNotFound, layer)
		}
		hashes[i] = hash
	}
	return r.ids(IDsOf(hashes))
}

func (s *Server) layerBallots(r *response, request []byte) error {
	var layer wire.LayerID
	if err := decode(request, &layer); err != nil {
		return err
	}
	ballots, err := s.Store.Ballots(layer)
	if err != nil {
		return storeFailed(err)
	}
	data, err := codec.Encode(&wire.LayerData{Ballots: ballots})
	if err != nil {
		return fmt.Errorf("ballots of layer %s: %w", layer, err)
	}
	return r.whole(data)
}

func (s *Server) opinion(r *response, request []byte) error {
	var o wire.OpinionRequest
	if err := decode(request, &o); err != nil {
		return err
	}
	if o.Block != nil {
		return s.certificate(r, o.Layer, *o.Block)
	}
	if o.Layer == 0 {
		return errors.New("no layer before layer 0")
	}
	hashes, err := s.Store.AggregatedHashes([]wire.LayerID{o.Layer - 1})
	if err != nil {
		return storeFailed(err)
	}
	rows, err := s.Store.Certificates(o.Layer)
	if err != nil {
		return storeFailed(err)
	}
	opinion := wire.LayerOpinion{PrevAggHash: hashes[o.Layer-1]}
	certified := slices.IndexFunc(rows, func(c CertificateRow) bool { return c.Valid && c.Certified })
	if certified >= 0 {
		opinion.Certified = &rows[certified].Block
	}
	return r.whole(codec.MustEncode(&opinion))
}

// certificate writes empty data if only other blocks have rows.
func (s *Server) certificate(r *response, layer wire.LayerID, block wire.BlockID) error {
	rows, err := s.Store.Certificates(layer)
	if err != nil {
		return storeFailed(err)
	}
	if len(rows) == 0 {
		return fmt.Errorf("%w: certificate in layer %s", ErrNotFound, layer)
	}
	if !slices.ContainsFunc(rows, func(c CertificateRow) bool { return c.Block == block }) {
		return r.whole(nil)
	}
	certificate, err := s.Store.Certificate(layer, block)
	if err != nil {
		return storeFailed(err)
	}
	if certificate == nil {
		return fmt.Errorf("%w: certificate of block %s", ErrNotFound, block)
	}
	return r.whole(certificate)
}

// storeFailed marks an error of the store. ErrPruned is no failure, and the peer may learn of it.
func storeFailed(err error) error {
	if errors.Is(err, ErrPruned) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrStore, err)
}
