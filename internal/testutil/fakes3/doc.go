// Package fakes3 is a server in memory with the part of S3's API that package blobstore and Barman use. Every bucket
// exists, and every request is authorized.
package fakes3
