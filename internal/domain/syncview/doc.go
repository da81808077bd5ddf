// Package syncview applies the status of gossip to the clock of another service (docs/design/signing.md).
//
// Peers confirm only the clock of gossip, and its status is some seconds old. The clock of the service may belong to
// another machine, or may have jumped since.
//
// Invariant: from the moment at which the clock differs from the one in the status, the service is not synced.
package syncview
