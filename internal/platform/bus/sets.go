package bus

import (
	"bytes"
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SubmitActiveSet is a request to contract.SyncIn for a set that may be too large to be copied. The set takes the
// place of the object's body.
func SubmitActiveSet(ctx context.Context, c *Conn, o contract.FetchedObject, set Content) (validation.Result, error) {
	endpoint := contract.SyncIn(wire.HintActiveSet)
	reference, withdraw, err := c.Offer(endpoint.Owner(), set)
	if err != nil {
		return validation.Result{}, err
	}
	defer withdraw()
	o.Body = nil
	o.Reference = reference
	return Request(ctx, c, endpoint, o)
}

// SubmittedActiveSet returns the bytes of a set, whether the object has them or their reference.
func SubmittedActiveSet(ctx context.Context, c *Conn, o *contract.FetchedObject) (Content, error) {
	if o.Reference == "" {
		return bytes.NewReader(o.Body), nil
	}
	return c.Open(ctx, o.Reference)
}
