// Package cluster is how controllers write to the API server: problems as conditions and events,
// and many objects in bounded batches.
package cluster
