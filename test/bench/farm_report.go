package bench

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
)

// String names a trial in messages.
func (s farmSetup) String() string {
	return fmt.Sprintf("%s with %s identities", s.nodeText(), countText(s.identities))
}

func (s farmSetup) nodeText() string {
	if s.replicas == 0 {
		return s.program
	}
	return fmt.Sprintf("%s, %d × activation", s.program, s.replicas)
}

// atxs returns the node's time for the ATXs of all identities.
func (r *farmResult) atxs() time.Duration { return max(r.cycle.node-cycleLayers*r.quiet.node, 0) }

// realEpoch returns the node's time in an epoch of a network with the default settings.
func (r *farmResult) realEpoch() time.Duration {
	return time.Duration(network.Testnet().LayersPerEpoch)*r.quiet.node + r.atxs()
}

// farmTables returns the results in Markdown.
func farmTables(results []farmResult) string {
	var b strings.Builder
	fmt.Fprintf(&b, "CPU time and peak memory on %d cores. An epoch is %d layers and an ATX of each identity.\n\n",
		runtime.NumCPU(), network.Testnet().LayersPerEpoch)
	b.WriteString("| identities | node | layer | CPU per layer | of which Postgres | per ATX | per epoch | memory " +
		"| prover per idle layer | memory of the prover |\n" +
		"|---|---|---|---|---|---|---|---|---|---|\n")
	for i := range results {
		r := &results[i]
		fmt.Fprintf(&b, "| %s |\n", strings.Join([]string{
			countText(r.identities), r.nodeText(), r.layer.String(),
			durationText(r.quiet.node), durationText(r.quiet.postgres),
			durationText(r.atxs() / time.Duration(r.identities)), durationText(r.realEpoch()), bytesText(r.memory.node),
			durationText(r.quiet.prover), bytesText(r.memory.prover),
		}, " | "))
	}
	b.WriteString(ratioTable(results))
	b.WriteString(replicaTable(results))
	return b.String()
}

// ratioTable compares Smeshery with go-spacemesh at the same size. It is empty if there is no such pair.
func ratioTable(results []farmResult) string {
	var rows strings.Builder
	for _, ours := range results {
		at := slices.IndexFunc(results, func(r farmResult) bool {
			return r.program == goSpacemesh && r.identities == ours.identities
		})
		if ours.program != smeshery || at < 0 {
			continue
		}
		theirs := results[at]
		fmt.Fprintf(&rows, "| %s | %s | %.2f | %.2f | %.2f |\n", countText(ours.identities), ours.nodeText(),
			ours.quiet.node.Seconds()/theirs.quiet.node.Seconds(),
			ours.realEpoch().Seconds()/theirs.realEpoch().Seconds(), ours.memory.node/theirs.memory.node)
	}
	if rows.Len() == 0 {
		return ""
	}
	return "\nAs a multiple of go-spacemesh:\n\n" +
		"| identities | node | CPU per layer | per epoch | memory |\n" +
		"|---|---|---|---|---|\n" + rows.String()
}

// replicaTable shows the busiest replica of activation of each split node. It is empty without split nodes.
func replicaTable(results []farmResult) string {
	var rows strings.Builder
	for _, r := range results {
		if r.replicas > 0 {
			fmt.Fprintf(&rows, "| %s | %d | %s | %s |\n", countText(r.identities), r.replicas,
				durationText(slices.Max(r.quiet.activations)), durationText(slices.Max(r.cycle.activations)))
		}
	}
	if rows.Len() == 0 {
		return ""
	}
	return "\nThe busiest replica of activation:\n\n" +
		"| identities | replicas | CPU per layer | in the two layers with ATXs |\n" +
		"|---|---|---|---|\n" + rows.String()
}
