// Package client connects a Go program to a Smeshery node.
//
// [New] connects to a listener of the node, with its token, with a client certificate (mutual TLS), or without
// credentials. [DialSocket] connects to the Unix socket in the node's data directory. Both return a gRPC connection for
// the generated clients of [github.com/smeshery/smeshery/api/smeshery/v1] and of Spacemesh's own APIs.
//
// An address that begins with https:// reaches a listener behind a reverse proxy with TLS.
//
// Credentials are files, which may be replaced while the program runs. The token is read for each call. The
// certificate, its key and the certificate authority (CA) are read whenever gRPC connects or reconnects. While a file
// is unreadable, or a key does not match its certificate, that call or that attempt to connect fails, and the next one
// reads the files again.
//
// The package needs no other modules than gRPC does.
package client
