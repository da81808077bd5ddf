// Package busv1 has the definitions of the messages between the processes of a node. Their Go types are in
// internal/contract.
package busv1

import "embed"

// Sources has the .proto files.
//
//go:embed *.proto
var Sources embed.FS
