package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Peers writes a row for each peer, and then the addresses of the node itself. A peer id and an address do not fit into
// one line of a terminal, so the address is below its row.
func Peers(t *terminal.Table, r *pb.ListPeersResponse) {
	list := t.List("peer", "direction", "connected", wide("address"), wide("tags"), wide("sent"), wide("received"),
		wide("requests"), wide("failed"), wide("rules"))
	for _, p := range r.Peers {
		direction := "inbound"
		if p.Outbound {
			direction = "outbound"
		}
		tags := strings.Join(p.Tags, ",")
		rules := rulesOf(p)
		list.Row(p.Id, direction, p.Age.AsDuration().Round(time.Second), p.Address, tags, humanize.IBytes(p.BytesSent),
			humanize.IBytes(p.BytesReceived), p.Requests, p.FailedRequests, rules)
		list.Remark(strings.TrimSpace(p.Address + " " + tags))
		list.Remark(rules)
	}
	fmt.Fprintf(t, "peers: %d\n", len(r.Peers))
	if len(r.RuleVersions) > 0 {
		fmt.Fprintf(t, "rules: %s\n", ruleSchedule(r.RuleVersions))
		fmt.Fprintf(t, "ready: %d of %d peers\n", r.ReadyPeers, len(r.Peers))
	}
	if len(r.Addresses) > 0 {
		fmt.Fprintln(t, "\nPeers reach this node at:")
	}
	for _, address := range r.Addresses {
		terminal.Row(t, address)
	}
}

// rulesOf returns the readiness of a peer, with its schedule if that is another one.
func rulesOf(p *pb.Peer) string {
	if p.Readiness != string(peer.OtherFile) {
		return p.Readiness
	}
	return p.Readiness + ": " + cmp.Or(ruleSchedule(p.RuleVersions).String(), "no switch")
}

func ruleSchedule(versions map[uint32]uint32) (schedule network.RuleSchedule) {
	for _, epoch := range slices.Sorted(maps.Keys(versions)) {
		next := network.RuleSwitch{Epoch: wire.EpochID(epoch), Version: network.RuleVersion(versions[epoch])}
		schedule = append(schedule, next)
	}
	return schedule
}
