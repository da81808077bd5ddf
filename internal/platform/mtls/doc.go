// Package mtls reads the files of listeners and clients with mutual TLS: the listeners of the API and of
// post-services (spec 09 §2.1). Settings are checked by reading the files in the same way.
//
// All files are read for each connection, so each of them can be replaced while the process runs.
//
// Metrics has the expiry of each certificate that the process has loaded, or has accepted from a peer.
//
// A CA issues certificates.
//
// The watchlist has those certificates, by the path of their file or by the name of their peer. A bundle is a file of
// CAs.
package mtls
