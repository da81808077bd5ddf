// Package peertest has the peers that tests of syncing meet: one that limits requests exactly as go-spacemesh does
// (spec 08 §5.4), the ways in which it can lie, and a network of them in memory. It also has gossip's tables
// about witnesses in memory.
//
// All waiting is done with timers and channels, so that they work in a bubble of testing/synctest.
package peertest
