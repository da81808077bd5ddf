package powtest

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/pkg/post"
)

// Shared has the key of k2pow. It is safe for concurrent use.
var Shared = &Cached{pow: randomx.NewLazy(randomx.Config{Key: []byte(post.PowKey), VMs: 2}, 0)}

// Cached is the real RandomX, which computes each result once.
type Cached struct {
	pow     *randomx.Lazy
	results sync.Map
}

// Hash implements post.PowHasher.
func (c *Cached) Hash(input []byte) ([32]byte, error) {
	return cached(c, string(input), func() ([32]byte, error) { return c.pow.Hash(input) })
}

// Solve is like randomx.Lazy.Solve.
func (c *Cached) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	return cached(c, task, func() (uint64, error) { return c.pow.Solve(ctx, task) })
}

func cached[T any](c *Cached, key any, compute func() (T, error)) (T, error) {
	if result, ok := c.results.Load(key); ok {
		return result.(T), nil
	}
	result, err := compute()
	if err == nil {
		c.results.Store(key, result)
	}
	return result, err
}
