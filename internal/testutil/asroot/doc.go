// Package asroot marks the tests that need root, because they mount file systems, create network namespaces or give
// files to other users. Their names end in _AsRoot: `make test` leaves them out, and `make slice-extended` runs them.
// They never skip themselves, so that a run without root cannot pass for a complete one.
package asroot
