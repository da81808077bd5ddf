// Package smoke has the one live network that `make test` runs. Unlike the other end-to-end tests, it needs no build
// tag, and also runs under -short.
package smoke
