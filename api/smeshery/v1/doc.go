// Package smesheryv1 is Smeshery's gRPC API for operators, smeshery.v1, generated from the .proto
// files beside it. The private listener serves it; docs/operations/api.md is its guide.
package smesheryv1

//go:generate ../../../scripts/protoc api/smeshery/v1/node.proto
//go:generate ../../../scripts/protoc api/smeshery/v1/actions.proto
//go:generate ../../../scripts/protoc api/smeshery/v1/support.proto
