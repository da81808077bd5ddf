// Package transcripts has only tests. They compare the protocol's packages with what go-spacemesh sent to its
// peers, as testdata/go-spacemesh/transcripts records it.
package transcripts
