// Package outages checks that a small network of whole nodes survives the outages and the loss of its machines
// (docs/concepts/assumptions.md). The networks have the defaults of `smeshery network create`, with short epochs and
// cheap proofs. A layer is as long here as two hours are in an epoch of a day.
// The status of a member must name each pause that remains.
//
// Run it with `make e2e SUITE=outages`. It has no files besides tests.
package outages
