package shared

import (
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

// First returns the first success of concurrent calls, or all their errors.
func First[T any](ctx context.Context, calls ...func(context.Context) (T, error)) (T, error) {
	group, ctx := actor.NewGroup(ctx)
	values := make([]T, len(calls))
	errs := make([]error, len(calls))
	for i, call := range calls {
		group.Go(func() error {
			if values[i], errs[i] = call(ctx); errs[i] == nil {
				return context.Canceled // an error ends the group's context, and so cancels the other calls
			}
			return nil
		})
	}
	group.Join()
	if i := slices.Index(errs, nil); i >= 0 {
		return values[i], nil
	}
	var none T
	return none, errors.Join(errs...)
}
