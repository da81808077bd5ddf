package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
)

// ErrRefused means that gossip has replied, but the network has not taken a message, as on a node without peers.
var ErrRefused = errors.New("gossip cannot publish the message")

// publishTimeout limits one request of Publish. It is longer than NATS needs to drop a frozen replica of gossip.
const publishTimeout = 10 * time.Second

// Publish has gossip publish local messages of a topic, in order. It returns how many of them are done, which are all
// unless there is an error. refusedFor is how long ago an earlier call for them has first failed with ErrRefused.
func Publish(
	ctx context.Context, c *Conn, topic contract.GossipTopic, messages [][]byte, refusedFor time.Duration,
) (done int, _ error) {
	for done < len(messages) {
		request := contract.PublishRequest{Messages: firstBatch(messages[done:]), RefusedFor: refusedFor}
		attempt, cancel := context.WithTimeout(ctx, publishTimeout)
		reply, err := Request(attempt, c, contract.Publish(topic), request)
		cancel()
		if err != nil {
			return done, err
		}
		if int(reply.Done) < len(request.Messages) {
			return done + int(reply.Done), fmt.Errorf("%w: %s", ErrRefused, reply.Refusal)
		}
		done += len(request.Messages)
	}
	return done, nil
}

// firstBatch returns the first message, and as many more as fit into one NATS message with it.
func firstBatch(messages [][]byte) (batch []contract.ProtocolObject) {
	size := 0
	for _, message := range messages[:min(len(messages), contract.MaxPublished)] {
		size += len(message)
		if size > pieceSize && len(batch) > 0 {
			break
		}
		batch = append(batch, contract.ProtocolObject{Body: message})
	}
	return batch
}
