// Package mtls reads the files of listeners and clients with mutual TLS: the listeners of the API and of
// post-services (spec 09 §2.1). Settings are checked by reading the files in the same way.
//
// Metrics has the expiry of each certificate that the process has loaded, or has accepted from a peer.
//
// NewPair creates certificates for users without a CA. A CA issues certificates at any time.
//
// The watchlist has those certificates, by the path of their file or by the name of their peer. A bundle is a file of
// CAs. A file is marked reread if the process uses its renewal without a restart.
package mtls
