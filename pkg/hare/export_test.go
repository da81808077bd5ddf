package hare

import "github.com/smeshery/smeshery/pkg/wire"

// WireForm returns a signed message in the form in which it is sent: a hare4 preround
// has compact ids instead of the full list (spec 05 §10.1). The error is a *RuleError.
func (h *Hare) WireForm(m *wire.HareMessage) (*wire.HareMessage, error) {
	wired, err := h.wireForm(m)
	if err != nil {
		return nil, err
	}
	return wired, nil
}

// Proofs counts the seats of proofs, and passes them to Seats.
func (h *Hare) Proofs(layer wire.LayerID, at wire.IterRound, proofs []Proof) []Effect {
	if s := h.session(layer); s == nil || !s.awaits(at) {
		return nil
	}
	var seats []Seated
	for _, p := range proofs {
		count, err := h.oracle.Count(h.params.Seat(layer, at, p.Node, p.Proof))
		if err == nil && count > 0 {
			seats = append(seats, Seated{p.Node, wire.HareEligibility{Proof: p.Proof, Count: count}})
		}
	}
	return h.Seats(layer, at, seats)
}
