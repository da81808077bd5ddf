package hare

import (
	"errors"
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxWaiting and maxWaitingPerPeer limit the messages that wait for a fetch.
	maxWaiting        = 256
	maxWaitingPerPeer = 16
	// maxResponse is the length in bytes from which on a client rejects a response (spec 05 §10.5).
	maxResponse = 1_000_000
)

// Ticket identifies a message that waits for a fetch.
type Ticket uint64

// waiting holds the messages whose full list is being fetched.
type waiting struct {
	last    Ticket
	pending map[Ticket]incoming
	perPeer map[Peer]int
}

func (w *waiting) add(in incoming) (Ticket, bool) {
	if len(w.pending) >= maxWaiting || w.perPeer[in.peer] >= maxWaitingPerPeer {
		return 0, false
	}
	if w.pending == nil {
		w.pending = make(map[Ticket]incoming)
		w.perPeer = make(map[Peer]int)
	}
	w.last++
	w.pending[w.last] = in
	w.perPeer[in.peer]++
	return w.last, true
}

func (w *waiting) remove(t Ticket) (incoming, bool) {
	in, ok := w.pending[t]
	if !ok {
		return in, false
	}
	delete(w.pending, t)
	w.perPeer[in.peer]--
	if w.perPeer[in.peer] == 0 {
		delete(w.perPeer, in.peer)
	}
	return in, true
}

// fetch requests the full list from the peer that sent the message.
func (h *Hare) fetch(in incoming) Step {
	if in.local {
		return refuse(violation(FetchFull, "local message"))
	}
	ticket, ok := h.waiting.add(in)
	if !ok {
		return refuse(violation(FetchFull, "too many messages wait"))
	}
	return Step{
		Action:  validation.Unknown,
		Ticket:  ticket,
		Effects: []Effect{Fetch{Ticket: ticket, Peer: in.peer, Request: in.id}},
	}
}

// Fetched continues a message after Fetch, with the response or an error, and returns
// the message's result. An unknown ticket is ignored.
func (h *Hare) Fetched(t Ticket, response []byte, failure error) Step {
	in, ok := h.waiting.remove(t)
	if !ok {
		return refuse(violation(FetchFull, "unknown ticket %d", t))
	}
	if failure != nil {
		return refuse(violation(FetchFull, "%v", failure))
	}
	full, err := DecodeResponse(response)
	if err != nil {
		return refuse(violation(FetchFull, "%v", err))
	}
	switch {
	case !in.recovered:
		slices.SortFunc(full, wire.Compare20[wire.ProposalID])
	case len(full) != in.compact:
		return refuse(violation(ProposalsMismatch, "%d for %d", len(full), in.compact))
	}
	in = in.with(full)
	in.exchanged = true
	if h.session(in.message.Body.Layer) == nil {
		return refuse(violation(NotRegistered, "layer %d", in.message.Body.Layer))
	}
	return h.verify(in)
}

// Errors of a full exchange's client.
var (
	ErrResponseTooLong = errors.New("response is too long")
	ErrResponseLength  = errors.New("response does not have its declared length")
)

// DecodeResponse reads the response of a full exchange: its length, then the list (spec
// 05 §10.5). Errors are ErrResponseTooLong, ErrResponseLength, or the errors of package
// codec.
func DecodeResponse(raw []byte) ([]wire.ProposalID, error) {
	var declared uint32
	n, err := codec.DecodeSlice(raw, func(c *codec.Coder) { c.Compact32(&declared) })
	if err != nil {
		return nil, err
	}
	if declared >= maxResponse {
		return nil, ErrResponseTooLong
	}
	if uint32(len(raw)-n) < declared {
		return nil, ErrResponseLength
	}
	var response wire.CompactIdResponse
	used, err := codec.DecodePrefix(raw[n:][:declared], &response)
	if err != nil {
		return nil, err
	}
	if uint32(used) != declared {
		return nil, ErrResponseLength
	}
	return response.Ids, nil
}
