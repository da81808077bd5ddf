// Package protobuf encodes and decodes the messages of api/bus/v1. Their Fields methods, which
// tools/busgen generates, have one call for each field: its shape (Single, Optional,
// Repeated, Packed, Map) with the type of its values (Uint, ID, Nested, …).
// docs/design/services.md has the reasons.
//
// Invariants:
//   - The bytes follow the encoding of proto3, so any implementation reads them with the .proto files.
//   - Unknown fields are skipped, and missing fields are zero.
//   - Equal messages have equal bytes, and a field that is zero has none. So a new field does not
//     change the bytes by which the task queue recognizes a task.
//   - Limits are checked in both directions, and before memory is allocated. An id of another
//     length, or a number that does not fit its type, is an error.
package protobuf
