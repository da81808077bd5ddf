// Package fetch implements server and client of the fetch protocols: responses to
// requests, and the decoding of responses (spec 08 §5.3, §6).
//
// Server reads a Store and writes to an io.Writer; ReadIDs and ReadBatch read an
// io.Reader.
//
// Invariants:
//   - A response is either data or a non-empty error text of at most 1024 bytes; if a
//     server fails after a part of the data, it closes the stream.
//   - No request crashes a server: layer 0 and rows without a certificate, which crash
//     go-spacemesh, have an error response (spec 08 §17).
//   - A server needs little memory for a request: it reads objects and lists in pieces while it sends them.
//   - Peers get no details of internal errors.
//   - A client allocates memory only for received bytes and requested objects.
package fetch
