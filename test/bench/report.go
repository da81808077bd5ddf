package bench

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/version"
)

// Report has the results of a run.
type Report struct {
	plan    *plan
	results []result
	// blocks is the number of live layers in which the node made a block.
	blocks int
}

type result struct {
	row
	text string
	err  error
}

func (r *result) measured() string {
	if r.err != nil {
		return "failed: " + strings.NewReplacer("\n", "; ", "|", `\|`).Replace(r.err.Error())
	}
	return r.text
}

// Failed reports whether a row could not be measured.
func (r *Report) Failed() bool {
	return slices.ContainsFunc(r.results, func(r result) bool { return r.err != nil })
}

// Markdown returns the size, the table, and the deviations from mainnet.
func (r *Report) Markdown() string {
	var b strings.Builder
	h := &r.plan.History
	size := &r.plan.Size
	var epochs []string
	for _, atxs := range append(slices.Clone(h.Older), h.ATXs, h.ATXs) {
		epochs = append(epochs, countText(atxs))
	}
	fmt.Fprintf(&b, "Smeshery %s on %d cores. Epochs of %s ATXs, of which the last is the next one; %s local "+
		"identities. The node made %d blocks.\n\n", version.Get().Version, runtime.NumCPU(),
		strings.Join(epochs, " + "), countText(h.Identities), r.blocks)
	b.WriteString("| row | | measured | target for the size full |\n|---|---|---|---|\n")
	for _, result := range r.results {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", result.name, result.title, result.measured(), result.target)
	}
	b.WriteString("\nDeviations from mainnet:\n\n")
	for _, d := range r.plan.deviations(size.LayerDuration) {
		var values []string
		for _, path := range slices.Sorted(maps.Keys(d.settings)) {
			values = append(values, fmt.Sprintf("`%s` %v", path, d.settings[path]))
		}
		fmt.Fprintf(&b, "- %s: %s.\n", d.reason, strings.Join(values, ", "))
	}
	fmt.Fprintf(&b, "- Layers are stretched to place the clock, to %s at the end of this run.\n%s",
		durationText(r.plan.layerDuration(time.Now())), otherDeviations)
	return b.String()
}

const otherDeviations = `- 200 identities have 95 % of the weight, and fill all committees. There are no transactions.
- All local identities are eligible in the few layers before the epoch's change, and again in those after it.
- All messages come from one peer, which has no rate limits. It shares the cores, but is not counted.
- The rows of the intake list ATXs twice in each layer, and the first does not verify PoST proofs.
- In the row of the PoET, its round begins soon after the start and lasts one layer.
`

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

func durationText(d time.Duration) string {
	if d < 10*time.Millisecond {
		return fmt.Sprintf("%.2f ms", d.Seconds()*1000)
	}
	if d < time.Second {
		return fmt.Sprintf("%d ms", d.Round(time.Millisecond).Milliseconds())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

func bytesText(n float64) string {
	units := []string{"kB", "MB", "GB"}
	for n /= 1000; n >= 999.5 && len(units) > 1; units = units[1:] {
		n /= 1000
	}
	return fmt.Sprintf("%.3g %s", n, units[0])
}

func countText(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", countText(n/1000), n%1000)
}

func rateText(count int, took time.Duration) string {
	return countText(int(float64(count)/took.Seconds())) + "/s"
}
