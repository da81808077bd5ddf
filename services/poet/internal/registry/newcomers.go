package registry

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// admit returns the entries of a batch that may have a place in the round, and the newcomers among them (spec 10 §11).
// It replies to the other entries.
func (r *Registry) admit(
	ctx context.Context, round uint32, batch []*entry,
) (admitted []*entry, newcomers []wire.NodeID) {
	before, err := db.Newcomers(ctx, r.db, round)
	if err != nil {
		for _, e := range batch {
			e.done <- fmt.Errorf("count newcomers: %w", err)
		}
		return nil, nil
	}
	withATX := r.cfg.WithATX(ctx, slicesx.Map(batch, func(e **entry) wire.NodeID { return (*e).NodeID }))
	var required uint32
	for _, e := range batch {
		required = poet.ExtraBitsRequired(before+uint64(len(newcomers)), r.cfg.MaxMembers)
		switch {
		case e.shown.Certified || withATX[e.NodeID]:
			admitted = append(admitted, e)
		case e.shown.ExtraBits >= required:
			admitted = append(admitted, e)
			newcomers = append(newcomers, e.NodeID)
		default:
			e.done <- &rest.Status{Code: rest.CodeOutOfRange, Message: fmt.Sprintf(
				"many new keys have registered; one without an ATX needs a certificate, or a proof of work of %d bits",
				r.cfg.PowDifficulty+required)}
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.extraBits = required
	return admitted, newcomers
}

// ExtraBits returns by how many bits a newcomer's proof of work had to exceed the difficulty at the last registration.
func (r *Registry) ExtraBits() uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.extraBits
}
