package testnet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const socketFile = "control.sock"

// Run accepts commands until watch returns, and then stops all nodes. The command shutdown ends the context of watch.
func (n *Network) Run(ctx context.Context, watch func(context.Context) error) error {
	var server actor.Group
	ctx, end := context.WithCancel(ctx)
	defer end()
	server.Go(func() error {
		defer end()
		return n.Serve(ctx)
	})
	err := watch(ctx)
	n.Stop()
	end()
	if serving := server.Wait(); serving != nil {
		return serving
	}
	return err
}

// Serve accepts the commands of Control until ctx ends, or the command shutdown has stopped all nodes.
func (n *Network) Serve(ctx context.Context) error {
	ctx, end := context.WithCancel(ctx)
	defer end()
	path := filepath.Join(n.dir, socketFile)
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	l, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: n.handler(ctx, end), ReadHeaderTimeout: time.Second}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// handler serves the commands of the control socket. An attached network can only be observed.
func (n *Network) handler(ctx context.Context, end func()) http.Handler {
	mux := http.NewServeMux()
	reply := func(w http.ResponseWriter, value any, err error) {
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		_ = json.NewEncoder(w).Encode(value)
	}
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, r *http.Request) { reply(w, n.Status(r.Context()), nil) })
	mux.HandleFunc("GET /compare", func(w http.ResponseWriter, r *http.Request) {
		c, err := n.Compare(r.Context())
		reply(w, c, err)
	})
	if n.attached {
		mux.HandleFunc("POST /", func(w http.ResponseWriter, _ *http.Request) { reply(w, nil, errAttached) })
		return mux
	}
	mux.HandleFunc("POST /shutdown", func(w http.ResponseWriter, _ *http.Request) {
		defer end()
		n.Stop()
		w.WriteHeader(http.StatusNoContent)
		_ = http.NewResponseController(w).Flush() // before the server closes
	})
	for command, run := range map[string]func(names []string) (string, error){
		"start":     n.each(func(m *Member) { m.start(ctx) }),
		"stop":      n.each(func(m *Member) { m.stop(syscall.SIGTERM) }),
		"kill":      n.each(func(m *Member) { m.stop(syscall.SIGKILL) }),
		"partition": func(names []string) (string, error) { return "", n.Partition(names) },
		"heal":      func([]string) (string, error) { return "", n.Heal() },
		"add":       func([]string) (string, error) { return n.Add(ctx) },
	} {
		mux.HandleFunc("POST /"+command, func(w http.ResponseWriter, r *http.Request) {
			said, err := run(r.URL.Query()["node"])
			reply(w, said, err)
		})
	}
	return mux
}

// each returns a command for the named nodes.
func (n *Network) each(run func(*Member)) func(names []string) (string, error) {
	return func(names []string) (string, error) {
		nodes := make([]*Member, len(names))
		for i, name := range names {
			var err error
			if nodes[i], err = n.member(name); err != nil {
				return "", err
			}
		}
		for _, m := range nodes {
			run(m)
		}
		return "", nil
	}
}

// Control sends a command for some nodes to the network that runs in a directory. It returns
// what the network says.
func Control(ctx context.Context, dir, command string, nodes []string) (said string, err error) {
	err = call(ctx, dir, http.MethodPost, command+"?"+url.Values{"node": nodes}.Encode(), &said)
	return said, err
}

// StatusOf returns the status of the network that runs in a directory.
func StatusOf(ctx context.Context, dir string) (all []Status, err error) {
	err = call(ctx, dir, http.MethodGet, "status", &all)
	return all, err
}

// ComparisonOf compares the nodes of the network that runs in a directory.
func ComparisonOf(ctx context.Context, dir string) (c *Comparison, err error) {
	err = call(ctx, dir, http.MethodGet, "compare", &c)
	return c, err
}

func call(ctx context.Context, dir, method, path string, out any) error {
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(dir, socketFile))
		}}}
	r, err := http.NewRequestWithContext(ctx, method, "http://testnet/"+path, http.NoBody)
	if err != nil {
		return err
	}
	reply, err := client.Do(r)
	if err != nil {
		return fmt.Errorf("no testnet is running in %s: %w", dir, err)
	}
	defer func() { _ = reply.Body.Close() }()
	raw, err := io.ReadAll(reply.Body)
	if err != nil || reply.StatusCode == http.StatusNoContent {
		return err
	}
	if reply.StatusCode != http.StatusOK {
		return errors.New(strings.TrimSpace(string(raw)))
	}
	return json.Unmarshal(raw, out)
}
