// Package test runs bin/smeshery-operator, with the permissions that the chart gives it, against a
// real API server, scheduler and node. See `make operator-test` and `make operator-scale`.
package test
