package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

// port returns the port of a NATS server for clients; the next one is for routes.
func (r *Redundant) port(server int) int { return 4000 + 100*r.number + 10*server }

func (r *Redundant) natsURLs(client, portOffset int) (urls []string) {
	for server := 1; server <= 3; server++ {
		urls = append(urls, fmt.Sprintf("nats://%s:%d", r.address(client, server), r.port(server)+portOffset))
	}
	return urls
}

func natsName(index int) string { return fmt.Sprint("nats-", index+1) }

// ReplaceNATS stops a server, and starts a new one.
func (r *Redundant) ReplaceNATS(index int) {
	name := natsName(index)
	r.stopOne[name]()
	r.supervise(name)
}

func (r *Redundant) configureNATS() {
	for i := range 3 {
		name := natsName(i)
		require.NoError(r.t, os.Mkdir(r.dirOf(name), 0o700))
		if i > 0 {
			require.NoError(r.t, os.Symlink(r.NATS[0].Credentials, filepath.Join(r.dirOf(name), "nats-keys")))
		}
		server := natstest.New(r.t, r.dirOf(name))
		server.URL = r.natsURLs(testClient, 0)[i]
		server.Configure(r.t, "server_name: %s\nlisten: \"0.0.0.0:%d\"\nlog_file: \"\"", name, r.port(i+1))
		// No route is made to the advertised address, which would bypass the filter.
		server.Configure(r.t,
			`cluster {name: c, listen: "0.0.0.0:%d", advertise: "192.0.2.1:1", no_advertise: true, routes: ["%s"]}`,
			r.port(i+1)+1, strings.Join(slices.Delete(r.natsURLs(routeClients+i, 1), i, i+1), `","`))
		r.NATS = append(r.NATS, server)
	}
}
