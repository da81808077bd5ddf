package postcmd

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/provider"
)

// writeReport writes the results of post bench --report in Markdown.
func writeReport(w io.Writer, scryptN uint64, results []Speed) {
	build := version.Get()
	fmt.Fprintf(w, "Smeshery %s (%s) on %s/%s, with scrypt N %d\n",
		build.Version, build.Commit, runtime.GOOS, runtime.GOARCH, scryptN)
	for _, r := range results {
		fmt.Fprintf(w, "\n### Provider %d: %s\n\n", r.Provider, r.Name)
		if r.Provider != provider.CPU {
			fmt.Fprintf(w, "- Driver: %s\n", r.Driver)
			fmt.Fprintf(w, "- Memory: %s, and at most %s in one buffer\n",
				mebibytes(r.device.Memory), mebibytes(r.device.MaxAlloc))
		}
		fmt.Fprintf(w, "- Compute units: %d\n", r.device.ComputeUnits)
		fmt.Fprintf(w, "- Speed: %s\n", speedText(r.Labels))
		if r.Variant != nil {
			fmt.Fprintf(w, "- Variant in use: %s\n", r.Variant)
		}
		writeTrials(w, r.Trials)
		writeErrors(w, r)
	}
}

func writeTrials(w io.Writer, trials []provider.Trial) {
	if len(trials) == 0 {
		return
	}
	const row = "| %-25s | %10s | %-6s | %-16s |\n"
	fmt.Fprintf(w, "\n"+row, "variant", "labels/s", "exact", "exact above 2^32")
	fmt.Fprintf(w, row, "---", "---:", "---", "---")
	for _, t := range trials {
		speed := "failed"
		if t.Speed > 0 {
			speed = fmt.Sprintf("%.0f", t.Speed)
		}
		// The labels above 2^32 are only compared if those below are exact.
		wrongAbove := t.Wrong && t.Exact
		fmt.Fprintf(w, row, t.Variant, speed, exactness(t.Exact, t.Wrong), exactness(t.ExactAbove32Bits, wrongAbove))
	}
}

func exactness(exact, wrong bool) string {
	switch {
	case exact:
		return "yes"
	case wrong:
		return "**no**"
	default:
		return "-"
	}
}

// maxReportedErrors keeps a report short. A broken driver has another log of its compiler for each variant.
const maxReportedErrors = 3

func writeErrors(w io.Writer, r Speed) {
	faults := []string{r.Error}
	var others []string
	for _, t := range r.Trials {
		if t.ShowsFault() {
			faults = append(faults, t.Error)
		} else {
			others = append(others, t.Error)
		}
	}
	texts := slices.Concat(faults, others)
	texts = slices.Compact(slices.DeleteFunc(texts, func(text string) bool { return text == "" }))
	if len(texts) > 0 {
		fmt.Fprintf(w, "\n```text\n%s\n```\n", strings.Join(texts[:min(len(texts), maxReportedErrors)], "\n"))
	}
}
