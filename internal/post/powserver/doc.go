// Package powserver has provers' proofs of work solved by another machine, over HTTP (spec 02 §15).
//
// A Server solves one at a time, and keeps the results. A Client asks for the same one again until
// it is solved. Both understand the existing k2pow-service and its client.
package powserver
