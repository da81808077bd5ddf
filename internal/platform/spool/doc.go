// Package spool holds what is received in a temporary file, if that is too much for memory: an active set, the
// list of an epoch's ATXs, or the members of a PoET round (docs/design/scale.md).
package spool
