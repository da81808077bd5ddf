// Package statesql lets the real go-spacemesh create an empty state.sql, for the interop checks and the benchmark.
package statesql
