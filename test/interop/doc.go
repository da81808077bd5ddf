// Package interop checks a testnet in which go-spacemesh runs some of the nodes. Tests between Smeshery nodes cannot
// find a mistake that both sides make. docs/development/testing.md describes the checks, and
// make interop runs them.
package interop
