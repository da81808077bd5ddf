// Package setstream reads, validates and divides active sets without holding them in memory (spec 01 §15.1, spec 06
// §5.5; docs/design/scale.md). A set has up to 256 MB.
//
// A stream is an iter.Seq of lists of ids. A list is valid until the next one is read.
package setstream
