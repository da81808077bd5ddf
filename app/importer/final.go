package importer

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrMarried is returned for an identity whose chain of ATXs an ATX of version 1 cannot continue.
var ErrMarried = errors.New("it was married under go-spacemesh v1.8, so another identity may publish its last ATX, " +
	"and a further ATX could get both cancelled; move its key out of the directory to import the others")

// finalATX records an ATX of go-spacemesh v1.8. A node only ever has it from a checkpoint, so its epoch is closed.
func (s *signed) finalATX(a *history.ATX, signature wire.EdSignature) error {
	if !s.verifier.Verify(signing.ATX, s.doc.Identity, a.ID[:], signature) {
		return fmt.Errorf("atx %v: invalid signature for this network", a.ID)
	}
	s.doc.Close(signing.SlotATX, uint32(a.PublishEpoch))
	return nil
}

// CheckRestart fails if an identity would wait for its last ATX for ever in a network that was last restarted in a
// layer, which is 0 for none.
func (p *Plan) CheckRestart(restored wire.LayerID) error {
	for _, i := range p.Identities {
		if gospacemesh.IsFinal(i.Last) && p.network.Epoch(restored) <= i.Last.PublishEpoch {
			return fmt.Errorf("%s: the last ATX of %s: %w; pass the restarted network's config with --network",
				p.Dir, i.Name, gospacemesh.ErrFinal)
		}
	}
	return nil
}
