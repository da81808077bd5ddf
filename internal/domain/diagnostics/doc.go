// Package diagnostics collects the part of a support bundle that only the processes of a node have: their versions,
// settings, metrics, profiles and recent logs.
//
// A gateway publishes a request, and listens for a few seconds. Each [Process] replies once, with a message for each
// file. The gateway reads the files of its own process directly, so a node in one process needs no NATS for a bundle.
//
// Workers are not trusted. Their files get a directory of their own, and only known files of a limited size are
// accepted, each of them once.
package diagnostics
