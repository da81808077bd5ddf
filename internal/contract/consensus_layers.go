package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// LayerData is what is known about a layer from a recording, an imported database, or
// peers while syncing.
type LayerData struct {
	Layer wire.LayerID
	// Output is hare's output; zero is the empty layer, nil is unknown.
	Output *wire.BlockID
	// Certificate is the encoded certificate; it is validated and replaces Output. If it
	// is nil, Output is trusted.
	Certificate []byte
	// Coin is the layer's weak coin, nil if it is unknown.
	Coin *bool
}

// ImportLayer gives consensus the data of a layer. A repeat is harmless: the first data
// of a layer stay.
func ImportLayer() Endpoint[LayerData, validation.Result] {
	return Endpoint[LayerData, validation.Result]{
		subject: "consensus.tell", owner: ConsensusService,
		Request: scale[LayerData](), Reply: result(),
	}
}

// ProcessRequest names a layer whose objects were all submitted. If From is not 0, those of all
// layers from it on were, and they are processed together.
type ProcessRequest struct {
	Layer, From wire.LayerID
}

// ProcessReply is the node's progress after the request.
type ProcessReply struct {
	Processed, Verified, InState wire.LayerID
	// Missing are blocks to submit before the layer is processed again.
	Missing []wire.BlockID
}

// ProcessLayer counts the votes up to a layer and makes the state follow. A repeat
// changes nothing.
func ProcessLayer() Endpoint[ProcessRequest, ProcessReply] {
	return Endpoint[ProcessRequest, ProcessReply]{
		subject: "consensus.process", owner: ConsensusService,
		Request: scale[ProcessRequest](), Reply: scale[ProcessReply](),
	}
}

// NewRows notifies that the owner of a feed has new rows. It may be lost; followers poll
// as well.
func NewRows(owner, feed string) Topic[None] {
	return Topic[None]{subject: "rows." + owner + "." + feed, owner: owner, Form: none()}
}

// Feeds of stored rows.
const (
	FeedATXs      = "atxs"
	FeedMalicious = "malicious"
	FeedBlocks    = "blocks"
)

// Serialize implements codec.Serializer.
func (d *LayerData) Serialize(c *codec.Coder) {
	layer(c, &d.Layer)
	codec.OptionFixed(c, &d.Output)
	c.Bytes(&d.Certificate, 1<<20)
	codeOptionalBool(c, &d.Coin)
}

func codeOptionalBool(c *codec.Coder, v **bool) {
	present := *v != nil
	c.Bool(&present)
	if !present {
		*v = nil
		return
	}
	if c.Reading() {
		*v = new(bool)
	}
	c.Bool(*v)
}

// Serialize implements codec.Serializer.
func (r *ProcessRequest) Serialize(c *codec.Coder) {
	layer(c, &r.Layer)
	layer(c, &r.From)
}

// Serialize implements codec.Serializer.
func (r *ProcessReply) Serialize(c *codec.Coder) {
	layer(c, &r.Processed)
	layer(c, &r.Verified)
	layer(c, &r.InState)
	codec.FixedList(c, &r.Missing, 1<<20)
}
