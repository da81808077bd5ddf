// Package peerhost puts a peer of package peertest on libp2p, where whole nodes meet it. It listens on loopback only.
package peerhost
