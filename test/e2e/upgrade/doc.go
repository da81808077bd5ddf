// Package upgrade tests the upgrade from the real program of the last release, without Kubernetes. Run it with make
// slice-upgrade, which builds that program from the history. With EARLIER=0.2.0, that release stands in for the last
// one, and the tests expect a breaking upgrade.
package upgrade
