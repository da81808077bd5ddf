// Package bootstrap reads and writes bootstrap documents, which provide an epoch's beacon and
// active set over HTTP (spec 08 §12).
//
// The documents are not signed: the server of the URL is trusted. Checks run in the
// same order as in go-spacemesh, so that documents are rejected with the same errors.
package bootstrap
