// Package jsonlist reads JSON documents that are small except for one list of millions of strings: the documents of the
// bootstrap server (spec 08 §12.2), and the proofs of a PoET (spec 03 §12.4).
//
// It takes the strings out while they arrive, and leaves the validation of the rest to encoding/json.
package jsonlist
