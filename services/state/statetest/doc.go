// Package statetest changes the tables of state for the benchmark, in ways that no node may.
package statetest
