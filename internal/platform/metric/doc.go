// Package metric creates a metric and registers it in one step, so that none can be forgotten.
//
// With a nil registry a metric counts, and is not exported. Each start of a service has a new registry, so a name that
// is registered twice is a bug, and panics.
package metric
