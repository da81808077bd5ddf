package signer

import "github.com/smeshery/smeshery/internal/contract"

// Limits of one request. Each of 800 seats of hare can have 47 kB to sign.
const (
	maxItems = min(contract.MaxSignItems, contract.MaxVRFItems)
	maxBytes = 16 << 20
)

// inParts returns a function that calls request with as many items at a time as fit into a message.
func inParts(size func(item int) int, request func(holder string, at []int)) func(string, []int) {
	return func(holder string, at []int) {
		for len(at) > 0 {
			n := 0
			for bytes := 0; n < min(len(at), maxItems) && bytes < maxBytes; n++ {
				bytes += size(at[n])
			}
			request(holder, at[:n])
			at = at[n:]
		}
	}
}
