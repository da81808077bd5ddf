// Package peerhost puts a peer of package peertest on libp2p, where whole nodes meet it. It listens on loopback only.
// A Scripted peer only dials, and sends single messages to single nodes.
package peerhost
