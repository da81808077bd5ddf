package hare

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxUnproven limits the cached messages whose seats were not checked; the oldest
	// are dropped.
	maxUnproven = 256
	// maxServedPerSender limits a sender's messages in an iteration.
	maxServedPerSender = 4
)

// serving caches full lists by the id of the compact message (spec 05 §10.4). Messages
// are cached before their seats are checked. Any key can sign such messages, so they
// have a separate limit.
type serving struct {
	proven   map[wire.Hash32]served
	unproven []served // oldest first
	senders  map[layerSender]int
}

type served struct {
	id    wire.Hash32
	layer wire.LayerID
	list  []wire.ProposalID
}

type layerSender struct {
	layer wire.LayerID
	iter  uint8
	node  wire.NodeID
}

func (s *serving) add(id wire.Hash32, m *wire.HareMessage, proven bool) {
	if _, ok := s.proven[id]; ok {
		return
	}
	entry := served{id, m.Body.Layer, m.Body.Value.Proposals}
	if !proven {
		s.store(entry)
		return
	}
	s.remove(id)
	if s.proven == nil {
		s.proven = make(map[wire.Hash32]served)
		s.senders = make(map[layerSender]int)
	}
	sender := layerSender{m.Body.Layer, m.Body.Iter, m.Sender}
	if s.senders[sender] >= maxServedPerSender {
		return
	}
	s.senders[sender]++
	s.proven[id] = entry
}

func (s *serving) store(entry served) {
	s.remove(entry.id)
	if len(s.unproven) == maxUnproven {
		s.unproven = slices.Delete(s.unproven, 0, 1)
	}
	s.unproven = append(s.unproven, entry)
}

func (s *serving) remove(id wire.Hash32) {
	s.unproven = slices.DeleteFunc(s.unproven, func(e served) bool { return e.id == id })
}

func (s *serving) find(id wire.Hash32) (served, bool) {
	if e, ok := s.proven[id]; ok {
		return e, true
	}
	for _, e := range s.unproven {
		if e.id == id {
			return e, true
		}
	}
	return served{}, false
}

// drop removes lists that are older than the previous layer.
func (s *serving) drop(current wire.LayerID) {
	old := func(l wire.LayerID) bool { return l+1 < current }
	for id, e := range s.proven {
		if old(e.layer) {
			delete(s.proven, id)
		}
	}
	for sender := range s.senders {
		if old(sender.layer) {
			delete(s.senders, sender)
		}
	}
	s.unproven = slices.DeleteFunc(s.unproven, func(e served) bool { return old(e.layer) })
}

// Serve returns the response to a full exchange: the length and the list. If ok is
// false, the caller closes the stream without a response: for unknown messages, and for
// lists that exceed a response (spec 05 §10.5, §21).
func (h *Hare) Serve(request []byte) (response []byte, ok bool) {
	var r wire.CompactIdRequest
	if codec.Decode(request, &r) != nil {
		return nil, false
	}
	entry, ok := h.serving.find(r.MsgId)
	if !ok || len(entry.list) > wire.MaxCompactResponse {
		return nil, false
	}
	list := codec.MustEncode(&wire.CompactIdResponse{Ids: entry.list})
	return append(codec.AppendCompact(nil, uint64(len(list))), list...), true
}
