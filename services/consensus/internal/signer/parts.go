package signer

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
)

// Limits of one request. Each of 800 seats of hare can have 47 kB to sign.
const (
	maxItems = min(contract.MaxSignItems, contract.MaxVRFItems)
	maxBytes = 16 << 20
)

// request sends the items with some indices to their holder.
type request func(ctx context.Context, holder string, indices []int)

// inParts returns a function that calls request with as many items at a time as fit into a message.
func inParts(size func(item int) int, request request) request {
	return func(ctx context.Context, holder string, indices []int) {
		for len(indices) > 0 {
			n := 0
			for bytes := 0; n < min(len(indices), maxItems) && bytes < maxBytes; n++ {
				bytes += size(indices[n])
			}
			request(ctx, holder, indices[:n])
			indices = indices[n:]
		}
	}
}
