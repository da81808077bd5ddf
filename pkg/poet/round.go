package poet

import (
	"strconv"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Registration is a challenge that an identity registered for a round.
type Registration struct {
	NodeID    wire.NodeID
	Challenge Node
}

// ProofKey returns the key of a round's record.
func ProofKey(round uint32) string { return strconv.FormatUint(uint64(round), 10) }
