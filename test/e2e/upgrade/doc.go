// Package upgrade tests the upgrade from the real program of the last release, without Kubernetes.
// Run it with make e2e SUITE=upgrade, which builds that program from the history.
package upgrade
