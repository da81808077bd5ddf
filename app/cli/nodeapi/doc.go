// Package nodeapi lets commands call smeshery.v1 of a running node.
//
// A Client connects to the socket in the data directory, or to the address of --api. There it logs in with mTLS, or on
// loopback with the token of the data directory. An action is a call that changes the node, and is written to its
// audit.
package nodeapi
