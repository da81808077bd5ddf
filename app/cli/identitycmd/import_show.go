package identitycmd

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
)

// show prints the plan.
func (m *importFlags) show(ui *terminal.UI, plan *importer.Plan, keys *importer.Keys, params *network.Params) {
	showOldNode(ui, plan, params)
	for _, identity := range plan.Identities {
		fmt.Fprintf(ui.Stdout, "identity %s %s\n", identity.Name, identity.Key.NodeID())
		line := func(name, format string, args ...any) {
			fmt.Fprintf(ui.Stdout, "  %-11s %s\n", name, fmt.Sprintf(format, args...))
		}
		if identity.Malicious {
			line("cancelled", "the network has a malfeasance proof; this identity can never earn rewards again")
		}
		line("key", "%s", filepath.Join(m.keys(), keys.NameFor(identity)))
		for _, other := range identity.Copies {
			line("also in", "%s, whose records are added", other.Dir)
		}
		if identity.Conflict != "" {
			line("conflict", "its nodes signed different messages for %s, so the network may cancel it",
				identity.Conflict)
		}
		showATXs(line, identity, params)
		line("signed", "%s", signedSummary(identity.Records))
		line("signs again", "two layers after the sync, not before layer %d of %s; votes for beacons from epoch %d on",
			plan.Layer+1, layerTime(params, plan.Layer+1), plan.Epoch+1)
		m.showData(line, identity)
		for _, missing := range identity.Missing {
			line("missing", "%s", missing)
		}
	}
}

// showATXs prints the last ATX of an identity, and the one that is under way.
func showATXs(line func(name, format string, args ...any), identity *importer.Identity, params *network.Params) {
	if identity.Last == nil {
		line("last ATX", "none")
	} else {
		line("last ATX", "%s, published in epoch %d for epoch %d",
			identity.Last.ID, identity.Last.PublishEpoch, identity.Last.PublishEpoch+1)
	}
	if identity.Step != "" {
		line("next ATX", "for publish epoch %d: %s", identity.Publish, identity.Step)
	}
	if identity.Coinbase != nil {
		line("coinbase", "%s, from that ATX", address.Text(params.HRP, *identity.Coinbase))
	}
}

func (m *importFlags) showData(line func(name, format string, args ...any), identity *importer.Identity) {
	if identity.Data == nil {
		line("PoST data", "not found: set --post-dir, or connect its post-service to this node")
		return
	}
	d := identity.Data
	use := map[string]string{
		"link": "used in place", "move": "moved to this node's directory", "leave": "left to its post-service",
	}[m.post]
	if !d.Stored.Complete {
		use = fmt.Sprintf("only %d of %d labels, so it cannot be proved: not imported",
			d.Stored.Labels, d.Stored.Layout.Labels)
	}
	line("PoST data", "%s: %s, commitment %s; %s",
		d.Dir, english.Plural(int(d.Metadata.NumUnits), "unit", ""), d.Metadata.CommitmentATX, use)
}

// signedSummary counts slots by kind.
func signedSummary(r *records.Document) string {
	count := make(map[string]int)
	for i := range r.Signed {
		count[r.Signed[i].Kind]++
	}
	var out []string
	for _, kind := range slices.Sorted(maps.Keys(count)) {
		out = append(out, fmt.Sprintf("%d %s", count[kind], kind))
	}
	return cmp.Or(strings.Join(out, ", "), "nothing")
}
