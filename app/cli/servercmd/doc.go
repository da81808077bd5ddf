// Package servercmd has the commands for servers that run beside a node, and for their credentials.
//
// A certifier signs certificates for PoETs, a gpu-worker computes labels, k2pow solves proofs of work, and nats-server
// carries the messages between services.
package servercmd
