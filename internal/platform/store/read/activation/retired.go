package activation

// Reasons of a retirement that a key transfer ends.
const (
	RetiredExported = "exported"
	RetiredRestored = "it may have moved before the quarantine; confirm the key transfer that its Identity asks for"
)

// AwaitsKeyTransfer reports whether a reason of a retirement is one of those.
func AwaitsKeyTransfer(reason string) bool {
	return reason == RetiredExported || reason == RetiredRestored
}
