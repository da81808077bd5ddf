package waitcmd

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
)

const waitText = `Waits until all URLs are ready, and prints why they are not. It is meant for containers
without a shell.

  tcp://HOST:PORT          accepts connections
  http://HOST:PORT/PATH    returns 200, such as a service's /readyz
  postgres://HOST/NAME     is migrated for this release, and no snapshot is
                           being imported; the URL is as for smeshery run`

// The pause between two attempts, and the timeout of one.
const (
	probeInterval = time.Second
	probeTimeout  = 3 * time.Second
)

// probes return nil if a URL with their scheme is ready.
var probes = map[string]func(context.Context, *url.URL) error{
	"tcp": probeTCP, "http": probeHTTP, "postgres": probeDatabase, "postgresql": probeDatabase,
}

// New returns the command node wait.
func New(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{Use: "wait URL... [flags]", Short: "wait until servers and services are ready", Long: waitText}
	timeout := c.Flags().Duration("timeout", 10*time.Minute, "`time` to wait before failing")
	return command.WithArgs(c, 1, command.Many, func(ctx context.Context, args []string) error {
		var urls []*url.URL
		for i, text := range args {
			u, err := url.Parse(text)
			if err != nil || probes[u.Scheme] == nil {
				return command.Usagef("argument %d: expected a URL with tcp://, http:// or postgres://", i+1)
			}
			urls = append(urls, u)
		}
		deadline := time.Now().Add(*timeout)
		for _, u := range urls {
			if err := waitFor(ctx, ui.Stdout, u, deadline); err != nil {
				return err
			}
		}
		return nil
	})
}

// waitFor completes its last attempt after the deadline, so that the error is the server's.
func waitFor(ctx context.Context, out io.Writer, u *url.URL, deadline time.Time) error {
	name := u.Scheme + "://" + u.Host + u.Path // without passwords
	var last string                            // each reason is printed once
	for {
		attempt, cancel := context.WithTimeout(ctx, probeTimeout)
		err := probes[u.Scheme](attempt, u)
		cancel()
		switch {
		case err == nil:
			fmt.Fprintf(out, "%s is ready\n", name)
			return nil
		case time.Now().After(deadline):
			return fmt.Errorf("%s is not ready: %w", name, err)
		case err.Error() != last:
			last = err.Error()
			fmt.Fprintf(out, "waiting for %s: %s\n", name, last)
		}
		if actor.Sleep(ctx, probeInterval) != nil {
			return ctx.Err()
		}
	}
}

func probeTCP(ctx context.Context, u *url.URL) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return err
	}
	return conn.Close()
}

func probeHTTP(ctx context.Context, u *url.URL) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return err
	}
	r.Close = true // the next attempt may reach another replica
	reply, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode == http.StatusOK {
		return nil
	}
	reason, _ := io.ReadAll(io.LimitReader(reply.Body, 4<<10))
	return fmt.Errorf("%s: %s", reply.Status, strings.TrimSpace(string(reason)))
}

func probeDatabase(ctx context.Context, u *url.URL) error {
	db, err := store.Open(ctx, store.Config{URL: u.String(), ReadOnly: true, Probe: true, MaxConns: 1})
	if err != nil {
		return err
	}
	defer db.Close()
	if err := store.CheckAll(ctx, db, node.Schemas()...); err != nil {
		return err
	}
	return bulk.CheckComplete(ctx, db)
}
