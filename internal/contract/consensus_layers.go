package contract

import (
	"github.com/smeshery/smeshery/pkg/validation"
)

// ImportLayer gives consensus the data of a layer. A repeat is harmless: the first data
// of a layer stay.
func ImportLayer() Endpoint[LayerData, validation.Result] {
	return Endpoint[LayerData, validation.Result]{
		subject: "consensus.tell", owner: ConsensusService,
		Request: message[LayerData](), Reply: result(),
	}
}

// ProcessLayer counts the votes up to a layer and makes the state follow. A repeat
// changes nothing.
func ProcessLayer() Endpoint[ProcessRequest, ProcessReply] {
	return Endpoint[ProcessRequest, ProcessReply]{
		subject: "consensus.process", owner: ConsensusService,
		Request: message[ProcessRequest](), Reply: message[ProcessReply](),
	}
}

// NewRows notifies that the owner of a feed has new rows. It may be lost; followers poll
// as well.
func NewRows(owner, feed string) Topic[None] {
	return Topic[None]{subject: "rows." + owner + "." + feed, owner: owner, Form: message[None]()}
}

// Feeds of stored rows.
const (
	FeedATXs      = "atxs"
	FeedMalicious = "malicious"
	FeedBlocks    = "blocks"
)
