// Package vectors provides the protocol's test vectors and recorded networks, which were created with
// go-spacemesh.
//
// They are gzipped in testdata. VECTORS_DIR and RECORDINGS_DIR can name other directories, to run the
// same tests with other files. `make vectors` prints one line for each file that a test uses with Run.
package vectors
