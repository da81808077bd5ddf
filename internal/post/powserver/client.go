package powserver

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/dialer"
	"github.com/smeshery/smeshery/pkg/post"
)

// Parallelism is the usual number of tasks that a prover requests at a time (spec 02 §14.1).
const Parallelism = 5

// Client has tasks solved by a server, or by several behind a balancer.
type Client struct {
	// URL is the server's, without a path.
	URL string
	// Backoff is the pause between requests for one task.
	Backoff time.Duration
	// Unavailable, if set, is called with the first failed request for each task.
	Unavailable func(error)
}

var _ Solver = (*Client)(nil)

// maxText is the most that is read of a response, in bytes.
const maxText = 1 << 10

// Solve implements Solver. It waits as long as the server is busy or not available; the caller
// verifies the solution. An error of the server, or any other status, is permanent.
func (c *Client) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	report := c.Unavailable // it is called only for the first failure
	for {
		status, text, err := c.get(ctx, strings.TrimSuffix(c.URL, "/")+path(&task))
		switch {
		case ctx.Err() != nil:
			return 0, context.Cause(ctx)
		case err != nil && report != nil:
			report(err)
			report = nil
		case err != nil, status == http.StatusCreated, status == http.StatusTooManyRequests:
			// The server is unavailable, works on this task, or works on another one.
		case status == http.StatusOK:
			return strconv.ParseUint(text, 10, 64)
		default:
			return 0, fmt.Errorf("%s: status %d: %q", c.URL, status, text)
		}
		if actor.Sleep(ctx, c.Backoff) != nil {
			return 0, context.Cause(ctx)
		}
	}
}

func (c *Client) get(ctx context.Context, url string) (status int, text string, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return 0, "", err
	}
	reply, err := dialer.HTTP.Do(r)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = reply.Body.Close() }()
	raw, err := io.ReadAll(io.LimitReader(reply.Body, maxText))
	return reply.StatusCode, strings.TrimSpace(string(raw)), err
}
