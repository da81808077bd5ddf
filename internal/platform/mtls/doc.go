// Package mtls reads the files of listeners and clients with mutual TLS: the listeners of the API and of
// post-services (spec 09 §2.1). Settings are checked by reading the files in the same way.
//
// Metrics has the expiry of each certificate that the process has loaded, or has accepted from a peer.
//
// NewPair creates certificates for users without an authority.
package mtls
