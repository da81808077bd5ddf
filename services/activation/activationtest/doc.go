// Package activationtest has the fakes that tests of other packages need to run the service.
package activationtest
