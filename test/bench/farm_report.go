package bench

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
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

// proofs returns the CPU time for making and verifying PoST proofs.
func (c *epochCost) proofs() time.Duration { return c.prover + c.verifying }

func (c *epochCost) total() time.Duration { return c.node + c.prover }

func (c *epochCost) busiestActivation() time.Duration { return slices.Max(c.activations) }

// String is for the progress.
func (c *epochCost) String() string {
	return fmt.Sprintf("node %s (Postgres %s, quietest layer %s) and %s; proofs %s (verifying %s) and %s",
		durationText(c.withoutProofs()), durationText(c.postgres), durationText(c.quietestLayer),
		bytesText(c.memory.node),
		durationText(c.proofs()), durationText(c.verifying), bytesText(c.memory.prover))
}

// farmResult has the measured epochs of a trial.
type farmResult struct {
	farmSetup
	epochs []epochCost
}

// medianOf returns the median of a figure in the epochs of a result.
func medianOf[T cmp.Ordered](r *farmResult, figure func(*epochCost) T) T {
	return median(slicesx.Map(r.epochs, figure))
}

func (r *farmResult) node() time.Duration { return medianOf(r, (*epochCost).withoutProofs) }

func (r *farmResult) quietestLayer() time.Duration {
	return medianOf(r, func(c *epochCost) time.Duration { return c.quietestLayer })
}

func (r *farmResult) total() time.Duration { return medianOf(r, (*epochCost).total) }

func (r *farmResult) busiestActivation() time.Duration {
	return medianOf(r, (*epochCost).busiestActivation)
}

// proverAgainst returns the prover's CPU time as a multiple of that in another trial of Smeshery with as many
// identities. That work is the same, so a ratio far from 1 shows that the speed of the machine has changed.
func (r *farmResult) proverAgainst(other *farmResult) float64 {
	prover := func(c *epochCost) time.Duration { return c.prover }
	return medianOf(r, prover).Seconds() / medianOf(other, prover).Seconds()
}

func (r *farmResult) nodeMemory() float64 {
	return medianOf(r, func(c *epochCost) float64 { return c.memory.node })
}

func (r *farmResult) proverMemory() float64 {
	return medianOf(r, func(c *epochCost) float64 { return c.memory.prover })
}

// farmTables returns the results in Markdown.
func farmTables(results []farmResult) string {
	var b strings.Builder
	fmt.Fprintf(&b, "CPU time and peak memory in an epoch of %d layers, on %d cores; medians of %d epochs.\n\n",
		farmLayersPerEpoch, runtime.NumCPU(), repeats)
	b.WriteString("| identities | node | layer | the node | of which Postgres | for each identity " +
		"| its quietest layer | the proofs | memory of the node | of the prover |\n" +
		"|---|---|---|---|---|---|---|---|---|---|\n")
	for i := range results {
		r := &results[i]
		postgres := medianOf(r, func(c *epochCost) time.Duration { return c.postgres })
		fmt.Fprintf(&b, "| %s |\n", strings.Join([]string{
			countText(r.identities), r.nodeText(), r.layer.String(),
			durationText(r.node()), durationText(postgres), durationText(r.node() / time.Duration(r.identities)),
			durationText(r.quietestLayer()), durationText(medianOf(r, (*epochCost).proofs)),
			bytesText(r.nodeMemory()), bytesText(r.proverMemory()),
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
		fmt.Fprintf(&rows, "| %s | %s | %.2f | %.2f | %.2f | %.2f |\n", countText(ours.identities), ours.nodeText(),
			ours.node().Seconds()/theirs.node().Seconds(), ours.total().Seconds()/theirs.total().Seconds(),
			ours.quietestLayer().Seconds()/theirs.quietestLayer().Seconds(), ours.nodeMemory()/theirs.nodeMemory())
	}
	if rows.Len() == 0 {
		return ""
	}
	return "\nAs a multiple of go-spacemesh:\n\n" +
		"| identities | node | CPU of the node | with the proofs | its quietest layer | memory of the node |\n" +
		"|---|---|---|---|---|---|\n" + rows.String()
}

// replicaTable compares the busiest replica of activation with that of the first split node of the same size. It is
// empty without split nodes.
func replicaTable(results []farmResult) string {
	var rows strings.Builder
	firstOfSize := make(map[int]*farmResult)
	for _, r := range results {
		if r.replicas == 0 {
			continue
		}
		first := cmp.Or(firstOfSize[r.identities], &r)
		firstOfSize[r.identities] = first
		busiest := r.busiestActivation()
		fmt.Fprintf(&rows, "| %s | %d | %s | %.0f %% | %.2f |\n",
			countText(r.identities), r.replicas, durationText(busiest),
			100*busiest.Seconds()/first.busiestActivation().Seconds(), r.proverAgainst(first))
	}
	if rows.Len() == 0 {
		return ""
	}
	return "\nThe replicas of activation, without verifying proofs:\n\n" +
		"| identities | replicas | the busiest | against the first row | control: the prover |\n" +
		"|---|---|---|---|---|\n" + rows.String()
}
