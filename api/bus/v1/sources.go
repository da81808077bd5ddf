package busv1

import "embed"

// Sources has the .proto files.
//
//go:embed *.proto
var Sources embed.FS
