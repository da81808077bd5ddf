package bench

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/process"
	"github.com/smeshery/smeshery/internal/testutil/ports"
)

// program is a child process.
type program struct {
	process.Process
	// admin is the address of its metrics and health.
	admin string
	// stop returns when the process has exited.
	stop   func()
	killed atomic.Bool
}

// spawn starts smeshery with a new log. If it exits before stop is called, fail receives the reason.
func (r *run) spawn(ctx context.Context, name string, fail func(error), args ...string) *program {
	return startProgram(ctx, name, r.Program, r.in("logs"), fail, args)
}

// startProgram is spawn for any program, with a directory for its log.
func startProgram(ctx context.Context, name, path, logs string, fail func(error), args []string) *program {
	p := &program{Process: process.Process{Name: name, Path: path, Args: args, Log: filepath.Join(logs, name+".log")}}
	_ = os.Rename(p.Log, p.Log+time.Now().Format(".until-150405")) // there may be none
	group, ctx := actor.NewGroup(ctx)
	group.Spawn(func() {
		p.Supervise(ctx, func(_ string, args ...any) {
			if !p.killed.Load() {
				fail(fmt.Errorf("%s exited (%v): %s", name, args[1], p.lastLine("")))
			}
		})
	})
	p.stop = group.Stop
	return p
}

// kill ends the process as a crash would.
func (p *program) kill() error {
	defer p.stop()
	p.killed.Store(true)
	pid := p.PID()
	if pid == 0 {
		return fmt.Errorf("%s is not running", p.Name)
	}
	return hostos.Kill(pid, syscall.SIGKILL)
}

// logged returns how often the log has a text.
func (p *program) logged(text string) int {
	log, _ := os.ReadFile(p.Log) // it may not exist yet
	return bytes.Count(log, []byte(text))
}

// lastLine returns the last line of the log that has one of some texts.
func (p *program) lastLine(texts ...string) (last string) {
	log, _ := os.ReadFile(p.Log)
	for line := range strings.Lines(string(log)) {
		for _, text := range texts {
			if strings.Contains(line, text) {
				last = line
			}
		}
	}
	return fmt.Sprintf("%.400s", strings.TrimSpace(last))
}

// get returns the body of a reply with status 200.
func get(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept-Encoding", "identity")
	reply, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, reply.Status)
	}
	return io.ReadAll(reply.Body)
}

func (p *program) ready(ctx context.Context) bool {
	_, err := get(ctx, "http://"+p.admin+"/readyz")
	return err == nil
}

// metrics has values by their series, without the prefix smeshery_.
type metrics map[string]float64

// metrics returns none while the process does not reply.
func (p *program) metrics(ctx context.Context) metrics {
	text, _ := get(ctx, "http://"+p.admin+"/metrics")
	m := make(metrics)
	for line := range strings.Lines(string(text)) {
		if line, ok := strings.CutPrefix(line, "smeshery_"); ok {
			at := strings.LastIndexByte(line, ' ')
			m[line[:max(at, 0)]], _ = strconv.ParseFloat(strings.TrimSpace(line[at+1:]), 64)
		}
	}
	return m
}

// sum adds the series of a metric that have all of some labels, such as result="accept".
func (m metrics) sum(name string, labels ...string) (sum float64) {
series:
	for series, value := range m {
		if metric, _, _ := strings.Cut(series, "{"); metric != name {
			continue
		}
		for _, label := range labels {
			if !strings.Contains(series, label) {
				continue series
			}
		}
		sum += value
	}
	return sum
}

func listen(ctx context.Context) (net.Listener, error) {
	return new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
}

// accepts reports whether a server listens at an address.
func accepts(ctx context.Context, address string) bool {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	return err == nil && conn.Close() == nil
}

// freeAddress returns an address for a child process to listen at, which is reserved until ctx ends.
func freeAddress(ctx context.Context) (string, error) {
	address, release, err := ports.Reserve(ctx)
	if err == nil {
		context.AfterFunc(ctx, release)
	}
	return address, err
}
