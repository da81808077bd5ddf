// Package blobstore reads and writes whole files in a directory, or in a bucket of a server with the API of S3.
//
// Every call returns when its context ends, even if a network file system hangs. Credentials are read for each call, so
// they rotate without a restart. No request is anonymous, and only the endpoints of AWS see the token of a role.
package blobstore
