package diagnostics

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

const (
	// firstReplyTime is how long a process has for its first file.
	firstReplyTime = 10 * time.Second
	// collectTimeout is how long it has for all files. A node that needs a support bundle is often overloaded.
	collectTimeout = time.Minute
)

var errIncomplete = errors.New("a process did not send all its files within a minute")

// unsafeInName matches what a name of a directory must not have.
var unsafeInName = regexp.MustCompile(`[^\w.-]|^\.|^$`)

// Collect calls send with each file of this process, and of all processes that reply in time. conn is a gateway's.
func (p *Process) Collect(ctx context.Context, conn *bus.Conn, send func(path string, content []byte) error) error {
	c := &collection{bundle: 1 + rand.Uint64N(math.MaxUint64), files: make(map[string][]byte)}
	p.lastBundle.Store(c.bundle)
	listening, cancel := context.WithTimeout(ctx, collectTimeout)
	defer cancel()
	// Nothing waits for this goroutine, because the metrics of a hung process may never arrive.
	new(actor.Group).Spawn(func() {
		p.files(listening, func(name string, content []byte) {
			c.add(contract.APIService, contract.DiagnosticFile{
				Bundle: c.bundle, Process: p.Name, Name: name, Content: compress(content),
			})
		})
	})
	requestErr := c.request(listening, conn)
	incompleteErr := c.awaitComplete(listening) // after an error, the files of this process may be under way
	if err := c.sendAll(send); err != nil {
		return err
	}
	return errors.Join(requestErr, incompleteErr)
}

// collection has the compressed files by their paths. They are sent on later, so that a slow client loses none.
type collection struct {
	bundle uint64
	mu     sync.Mutex
	files  map[string][]byte
}

// request asks the other processes, and adds their files.
func (c *collection) request(ctx context.Context, conn *bus.Conn) error {
	for _, service := range contract.Services() {
		receive := func(_ context.Context, file contract.DiagnosticFile) { c.add(service, file) }
		replies, err := bus.Subscribe(ctx, conn, contract.Diagnostics(service), bus.Queue{Length: 4096}, receive)
		if err != nil {
			return err
		}
		defer replies.Drain(ctx)
	}
	err := bus.Notify(conn, contract.DiagnosticsRequests(), contract.DiagnosticsRequest{Bundle: c.bundle})
	if actor.Sleep(ctx, firstReplyTime) == nil {
		_ = c.awaitComplete(ctx) // the caller reports that
	}
	return err
}

// awaitComplete waits until each process that has sent a file has sent all its files.
func (c *collection) awaitComplete(ctx context.Context) error {
	for !c.isComplete() {
		if actor.Sleep(ctx, time.Second) != nil {
			return errIncomplete
		}
	}
	return nil
}

func (c *collection) isComplete() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	processes := make(map[string]bool)
	for name := range c.files {
		processes[path.Dir(name)] = true
	}
	return len(processes) > 0 && len(c.files) == len(processes)*len(sources)
}

func (c *collection) add(service string, file contract.DiagnosticFile) {
	isKnown := slices.ContainsFunc(sources, func(s source) bool { return s.name == file.Name })
	if file.Bundle != c.bundle || !isKnown {
		return
	}
	dir := "processes"
	if service == contract.PostWorkerService {
		dir = "workers"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.files[path.Join(dir, unsafeInName.ReplaceAllString(file.Process, "_"), file.Name)] = file.Content
}

func (c *collection) sendAll(send func(path string, content []byte) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(c.files)) {
		content, err := decompress(c.files[name])
		if err != nil {
			content = fmt.Appendf(content, "# failed: %v\n", err)
		}
		if err := send(name, content); err != nil {
			return err
		}
	}
	return nil
}
