// Package test runs bin/smeshery-operator, with the permissions that the chart gives it, against a
// real API server, scheduler and node. `make e2e SUITE=operator` runs it.
package test
