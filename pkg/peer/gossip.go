package peer

import "github.com/smeshery/smeshery/pkg/wire"

// MessageID returns the raw id of a gossip message (spec 08 §4.1).
func MessageID(topic string, data []byte) wire.Hash32 { return wire.Sum([]byte(topic), data) }

// Topics of spec 08 §4.2. The topics of hare are network parameters.
const (
	TopicATX             = "ax1"
	TopicProposal        = "pp1"
	TopicTransaction     = "tx1"
	TopicCertify         = "bc1"
	TopicMalfeasance     = "mp1"
	TopicWeakCoin        = "bw1"
	TopicBeaconProposal  = "bp1"
	TopicBeaconFirstVote = "bf1"
	TopicBeaconVote      = "bo1"
)
