package fetch

import (
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

var errActiveSetRequest = fmt.Errorf("%w: not one active set", errUndecodable)

// The number of bytes that are read at once, however much is requested. An active set has a thousand pieces even so.
const (
	pieceSize    = 64 << 10
	setPieceSize = 256 << 10
)

// item is a requested object that exists, with its first bytes.
type item struct {
	hint      wire.Hint
	hash, key wire.Hash32
	Part
}

// batch writes the objects in the order of the request, without missing ones, and each once.
func (s *Server) batch(r *response, request []byte, activeSet bool) error {
	var b wire.RequestBatch
	if err := decode(request, &b); err != nil {
		return err
	}
	asksForMore := len(b.Requests) > 1 || len(b.Requests) == 1 && b.Requests[0].Hint != wire.HintActiveSet
	if activeSet && asksForMore {
		return errActiveSetRequest
	}
	items, err := s.items(b.Requests)
	if err != nil {
		return err
	}
	total := len(b.ID) + compactSize(len(items))
	for _, it := range items {
		total += len(it.hash) + compactSize(it.Size) + it.Size
	}
	if total > wire.MaxResponseData {
		return fmt.Errorf("%d bytes of requested objects", total)
	}
	r.begin(total)
	r.bytes(b.ID[:])
	r.compact(len(items))
	for _, it := range items {
		if err := s.writeItem(r, it); err != nil {
			return err
		}
	}
	return r.finish()
}

// items reads the first bytes of all requested objects, which are all bytes of most of them,
// with one query for each hint.
func (s *Server) items(requests []wire.RequestMessage) ([]item, error) {
	items := make([]item, 0, len(requests))
	heads := map[wire.Hint]map[wire.Hash32]Part{}
	for i, q := range requests {
		if slices.Contains(requests[:i], q) {
			continue
		}
		if _, ok := heads[q.Hint]; !ok {
			found, err := s.Store.Parts(q.Hint, keys(requests, q.Hint), 0, pieceSize/len(requests))
			if errors.Is(err, ErrUnknownHint) {
				return nil, fmt.Errorf("%w %q", ErrUnknownHint, q.Hint)
			}
			if err != nil {
				return nil, storeFailed(err)
			}
			heads[q.Hint] = found
		}
		if part := heads[q.Hint][key(q)]; part.Size > 0 {
			items = append(items, item{q.Hint, q.Hash, key(q), part})
		}
	}
	return items, nil
}

// keys returns the keys of the requested objects of a hint, without duplicates.
func keys(requests []wire.RequestMessage, hint wire.Hint) (out []wire.Hash32) {
	for _, q := range requests {
		if k := key(q); q.Hint == hint && !slices.Contains(out, k) {
			out = append(out, k)
		}
	}
	return out
}

// key returns the key of the object; for a proposal only the first 20 bytes are used.
func key(q wire.RequestMessage) wire.Hash32 {
	if q.Hint == wire.HintProposal {
		return wire.Pad32(wire.ProposalID(q.Hash[:20]))
	}
	return q.Hash
}

// writeItem reads an object while it is written. It ends the stream when the object was removed.
func (s *Server) writeItem(r *response, it item) error {
	r.bytes(it.hash[:])
	r.compact(it.Size)
	r.bytes(it.Data)
	length := pieceSize
	if it.hint == wire.HintActiveSet {
		length = setPieceSize
	}
	for sent := len(it.Data); sent < it.Size && r.err == nil; {
		parts, err := s.Store.Parts(it.hint, []wire.Hash32{it.key}, sent, length)
		if err != nil {
			return storeFailed(err)
		}
		next := parts[it.key]
		if next.Size != it.Size || len(next.Data) == 0 {
			return errors.New("object changed while it was sent")
		}
		r.bytes(next.Data)
		sent += len(next.Data)
	}
	return r.err
}
