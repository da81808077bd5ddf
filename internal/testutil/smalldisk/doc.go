// Package smalldisk provides a small disk for tests with a full disk: a tmpfs of a few MiB. Hang provides
// a disk that does not respond, and Throttled a slow one. Mounting requires root; see package needs.
package smalldisk
