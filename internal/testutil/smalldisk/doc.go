// Package smalldisk provides a small disk for tests with a full disk: a tmpfs of a few MiB. Mounting requires
// root; see package asroot.
package smalldisk
