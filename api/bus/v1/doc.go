// Package busv1 has the definitions of the messages between the processes of a node. Their Go types are in
// internal/contract.
package busv1
