package powserver

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// start serves until the test ends, and returns the server's URL.
func start(t *testing.T, solver Solver) string {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- Serve(ctx, l, solver) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-ended)
	})
	return "http://" + l.Addr().String()
}

func get(t *testing.T, url string) (int, string) {
	r, err := http.Get(url)
	require.NoError(t, err)
	defer func() { _ = r.Body.Close() }()
	raw, err := io.ReadAll(r.Body)
	require.NoError(t, err)
	return r.StatusCode, string(raw)
}

func TestClient_GetsASolution(t *testing.T) {
	needs.Time(t)
	pow, err := randomx.New(randomx.Config{Key: []byte(post.PowKey), VMs: 1, InitCores: 1})
	require.NoError(t, err)
	t.Cleanup(pow.Close)
	task := post.PowTask{Group: 200, Challenge: [8]byte{1}, NodeID: wire.NodeID{2}, Difficulty: [32]byte{0x40}}
	client := Client{URL: start(t, pow), Backoff: time.Millisecond}
	found, err := client.Solve(t.Context(), task)
	require.NoError(t, err)
	ok, err := task.Check(pow, found)
	require.NoError(t, err)
	require.True(t, ok)
}

// held solves a task when the test sends the result.
type held chan error

func (h held) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	select {
	case err := <-h:
		return uint64(task.Group), err
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

// The responses match what the existing service sends.
func TestServer_Responses(t *testing.T) {
	solver := make(held)
	url := start(t, solver)
	status, text := get(t, url)
	require.Equal(t, http.StatusOK, status)
	require.Equal(t, "{ 'message': 'ok' }", text)
	first, second := post.PowTask{Group: 1}, post.PowTask{Group: 2}
	at := func(task post.PowTask) int {
		status, _ := get(t, url+path(&task))
		return status
	}
	require.Equal(t, http.StatusCreated, at(first))
	require.Equal(t, http.StatusCreated, at(first))
	require.Equal(t, http.StatusTooManyRequests, at(second))
	solver <- nil
	client := Client{URL: url + "/", Backoff: time.Millisecond}
	pow, err := client.Solve(t.Context(), first)
	require.NoError(t, err)
	require.EqualValues(t, 1, pow)
	require.Equal(t, http.StatusCreated, at(second))
	solver <- errors.New("no memory")
	_, err = client.Solve(t.Context(), second)
	require.ErrorContains(t, err, `status 500: "no memory"`)
	for _, bad := range []string{
		"/job/00/1/00/00",
		"/job/" + path(&first)[5:] + "0", "/job/xx/1/0000000000000000/" + path(&first)[len(path(&first))-64:],
	} {
		status, _ := get(t, url+bad)
		require.Equal(t, http.StatusBadRequest, status, bad)
	}
	third := post.PowTask{Group: 3}
	require.Equal(t, http.StatusCreated, at(third)) // it does not delay the end
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	_, err = client.Solve(ctx, third)
	require.ErrorIs(t, err, context.DeadlineExceeded)
}
