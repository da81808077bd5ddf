package powserver

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// Solver solves one task with all cores; *randomx.Hasher is one.
type Solver interface {
	Solve(ctx context.Context, task post.PowTask) (pow uint64, err error)
}

// maxResults is how many results a server keeps. A prover needs up to 256 for a proof.
const maxResults = 1 << 16

type result struct {
	pow uint64
	err error
}

// server is the handler.
type server struct {
	ctx     context.Context //nolint:containedctx // of the task that is solved, which outlives its request
	solver  Solver
	solving *actor.Group

	mu      sync.Mutex
	busy    bool
	task    post.PowTask // that is solved while busy
	results map[post.PowTask]result
	oldest  []post.PowTask // of results, in order
}

// Serve serves on a listener until ctx ends, and closes it.
func Serve(ctx context.Context, l net.Listener, solver Solver) error {
	solving, ctx := actor.NewGroup(ctx)
	defer solving.Stop()
	s := &server{ctx: ctx, solver: solver, solving: solving, results: make(map[post.PowTask]result)}
	web := &http.Server{Handler: s.handler(), ReadTimeout: 10 * time.Second}
	if err := actor.ServeHTTP(ctx, web, l, 0); err != nil {
		return fmt.Errorf("serve proofs of work: %w", err)
	}
	return nil
}

func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("{ 'message': 'ok' }"))
	})
	mux.HandleFunc("GET /job/{miner}/{group}/{challenge}/{difficulty}", s.job)
	return mux
}

// job replies with the result of a task if it has one. Otherwise it starts the task, unless it is busy with another.
func (s *server) job(w http.ResponseWriter, r *http.Request) {
	task, err := parseTask(r.PathValue)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	done, ok := s.results[task]
	switch {
	case ok && done.err != nil:
		http.Error(w, done.err.Error(), http.StatusInternalServerError)
	case ok:
		_, _ = fmt.Fprint(w, done.pow)
	case s.busy && s.task != task:
		w.WriteHeader(http.StatusTooManyRequests)
	default:
		if !s.busy {
			s.busy = true
			s.task = task
			s.solving.Spawn(s.solve)
		}
		w.WriteHeader(http.StatusCreated)
	}
}

// solve solves the task.
func (s *server) solve() {
	pow, err := s.solver.Solve(s.ctx, s.task)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.busy = false
	if s.ctx.Err() != nil {
		return
	}
	s.results[s.task] = result{pow, err}
	if s.oldest = append(s.oldest, s.task); len(s.oldest) > maxResults {
		delete(s.results, s.oldest[0])
		s.oldest = s.oldest[1:]
	}
}

// path returns the URL path of a task.
func path(t *post.PowTask) string {
	return fmt.Sprintf("/job/%x/%d/%x/%x", t.NodeID[:], t.Group, t.Challenge, t.Difficulty)
}

func parseTask(value func(name string) string) (t post.PowTask, err error) {
	group, err := strconv.ParseUint(value("group"), 10, 8)
	if err != nil {
		err = fmt.Errorf("nonce group: %w", err)
	}
	t.Group = uint8(group)
	return t, errors.Join(err, parseHex("miner", value("miner"), t.NodeID[:]),
		parseHex("challenge", value("challenge"), t.Challenge[:]),
		parseHex("difficulty", value("difficulty"), t.Difficulty[:]))
}

func parseHex(name, text string, out []byte) error {
	if len(text) != 2*len(out) {
		return fmt.Errorf("%s: %d digits, expected %d", name, len(text), 2*len(out))
	}
	if _, err := hex.Decode(out, []byte(text)); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}
