package v2

import (
	"math"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/pkg/wire"
)

// maxLimit is the largest page (spec 09 §1.4).
const maxLimit = 100

var (
	errLimitTooLarge = status.Error(codes.InvalidArgument, "limit is capped at 100")
	errLimitMissing  = status.Error(codes.InvalidArgument, "limit must be set to <= 100")
)

func checkLimit(limit uint64) error {
	switch {
	case limit > maxLimit:
		return errLimitTooLarge
	case limit == 0:
		return errLimitMissing
	}
	return nil
}

// offset converts a client's offset. Values above the range of int64 count as 0, as in
// go-spacemesh.
func offset(v uint64) int64 {
	if v > math.MaxInt64 {
		return 0
	}
	return int64(v)
}

// lastLayer returns the last layer of a range; 0 is no limit.
func lastLayer(end uint32) wire.LayerID {
	if end == 0 {
		return math.MaxUint32
	}
	return wire.LayerID(end)
}

// invalid returns the gRPC error for an invalid request.
func invalid(err error) error { return status.Error(codes.InvalidArgument, err.Error()) }

// orNil returns nil, which is no filter, for an empty repeated field.
func orNil(ids [][]byte) [][]byte {
	if len(ids) == 0 {
		return nil
	}
	return ids
}
