// Package porttest reserves loopback ports for servers whose address must be known before they
// start, or must stay the same when they restart. Other servers listen on port 0.
package porttest
