// Package runcmd has the commands that run services: run, standalone and storage-worker.
//
// A whole node owns a data directory with a private Postgres, logs to a file, and shows the live view. A process with
// only some services, its targets, uses external servers and logs to stderr. Both check the settings and the machine
// before they write anything, and both refuse a data directory of go-spacemesh.
package runcmd
