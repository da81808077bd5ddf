package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ConsensusReply is consensus's progress.
type ConsensusReply struct {
	// Current is the layer by the clock, Processed the last one whose votes were
	// counted, Verified the last one whose blocks are decided.
	Current, Processed, Verified wire.LayerID
}

// ConsensusStatus returns consensus's progress. It only reads.
func ConsensusStatus() Endpoint[None, ConsensusReply] {
	return Endpoint[None, ConsensusReply]{
		subject: "consensus.status", owner: ConsensusService,
		Request: none(), Reply: scale[ConsensusReply](),
	}
}

// Tick is the start of a layer by consensus's clock.
type Tick struct {
	Layer wire.LayerID
}

// LayerTick notifies of a new layer. It may be lost; a service that needs every layer
// reads the clock.
func LayerTick() Topic[Tick] {
	return Topic[Tick]{subject: "consensus.layer", owner: ConsensusService, Form: scale[Tick]()}
}

// Serialize implements codec.Serializer.
func (r *ConsensusReply) Serialize(c *codec.Coder) {
	layer(c, &r.Current)
	layer(c, &r.Processed)
	layer(c, &r.Verified)
}

// Serialize implements codec.Serializer.
func (t *Tick) Serialize(c *codec.Coder) { layer(c, &t.Layer) }
