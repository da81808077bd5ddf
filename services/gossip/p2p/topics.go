package p2p

import (
	"maps"
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"

	"github.com/smeshery/smeshery/internal/contract"
)

// onlyTopics ignores subscriptions to other topics, of which a peer could invent any number.
func onlyTopics(names map[contract.GossipTopic]string) pubsub.Option {
	return pubsub.WithSubscriptionFilter(pubsub.NewAllowlistSubscriptionFilter(slices.Collect(maps.Values(names))...))
}
