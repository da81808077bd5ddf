// Package outages checks that a small network of whole nodes survives the outages and the loss of its machines
// (docs/concepts/assumptions.md). The networks have the defaults of `smeshery network create`, with short epochs and
// cheap proofs. One has the default ratios of the gap and the window to the epoch. The others have the gap of daily
// epochs, so that a layer stands for two hours. The status of a member must name each pause that remains.
//
// Run it with `make e2e SUITE=outages`. It has no files besides tests.
package outages
