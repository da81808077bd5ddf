// Package smalldisk provides a small disk for tests with a full disk: a tmpfs of a few MiB. Mounting requires
// root; without it the tests fail. With -short they are skipped.
package smalldisk
