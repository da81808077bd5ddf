// Package activationtest has what tests of other packages need to run the service, or its queue.
package activationtest
