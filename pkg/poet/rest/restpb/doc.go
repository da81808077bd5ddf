// Package restpb has the messages of PoET servers, which are the same over gRPC and as JSON over HTTP.
package restpb

//go:generate ../../../../scripts/protoc pkg/poet/rest/restpb/messages.proto
