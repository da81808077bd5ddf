package peer

import "errors"

// ErrDisconnect means that the caller must close the connection to the peer. After any
// other error in reading a stream, only the stream is closed (spec 08, terms).
var ErrDisconnect = errors.New("request above its limit")

// ErrUnsupported is returned for a request to a peer that does not serve its protocol, such as a relay.
var ErrUnsupported = errors.New("peer does not serve the protocol")

// Errors of streams and files.
var (
	ErrRequestTooLong = errors.New("request above its limit, not sent")
	ErrFrameLength    = errors.New("invalid frame length")
	ErrNoCookie       = errors.New("peer has no network cookie")
	ErrCookieTooLong  = errors.New("network cookie too long")
	ErrCookieDiffers  = errors.New("peer is of another network")
	ErrPeerID         = errors.New("invalid peer id")
	ErrKeyFile        = errors.New("invalid p2p key file")
	ErrPeersFile      = errors.New("invalid connected peers file")
)
