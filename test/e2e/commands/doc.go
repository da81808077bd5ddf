// Package commands starts, stops and copies a whole node, and runs an operator's commands on it. No test waits for an
// epoch or needs an idle machine, so the package needs no build tag, and `make test-integration` runs it.
package commands
