package split

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/tools/process"
)

// natsProcess returns the process of a nats-server.
func natsProcess(server *bus.Program, dir string) *process.Process {
	return &process.Process{Name: "nats-server", Path: server.Path, Args: server.Args, Log: logFile(dir, "nats-server")}
}

// connectTimeout is how long a nats-server may take to start.
const connectTimeout = 20 * time.Second

// connect connects to a server that is starting, and creates its streams.
func connect(ctx context.Context, server *bus.Program) (*bus.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	for {
		c, err := bus.Connect(bus.Config{Service: contract.SupervisorAccount, URL: server.URL, Credentials: server.Credentials}, bus.Deps{})
		if err == nil {
			if err = bus.EnsureStreams(ctx, c); err == nil {
				return c, nil
			}
			c.Close()
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("nats-server did not start: %w", err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func logFile(dir, name string) string { return filepath.Join(dir, "logs", name+".log") }
