package render

import (
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Peers writes a row for each peer, and then the addresses of the node itself. A peer id and an address do not fit into
// one line of a terminal, so the address is below its row.
func Peers(t *terminal.Table, r *pb.ListPeersResponse) {
	list := t.List("peer", "direction", "connected", wide("address"), wide("tags"), wide("sent"), wide("received"),
		wide("requests"), wide("failed"))
	for _, p := range r.Peers {
		direction := "inbound"
		if p.Outbound {
			direction = "outbound"
		}
		tags := strings.Join(p.Tags, ",")
		list.Row(p.Id, direction, p.Age.AsDuration().Round(time.Second), p.Address, tags, humanize.IBytes(p.BytesSent),
			humanize.IBytes(p.BytesReceived), p.Requests, p.FailedRequests)
		list.Remark(strings.TrimSpace(p.Address + " " + tags))
	}
	fmt.Fprintf(t, "peers: %d\n", len(r.Peers))
	if len(r.Addresses) > 0 {
		fmt.Fprintln(t, "\nPeers reach this node at:")
	}
	for _, address := range r.Addresses {
		terminal.Row(t, address)
	}
}
