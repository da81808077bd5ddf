// Package leaktest fails the tests of a package if they leave goroutines running. A service's Run returns only when
// all that it started has ended; a goroutine that outlives it would pile up with each restart by its supervisor.
//
// Each package of the services and the platform calls Main from its TestMain, which `make lint` checks.
package leaktest
