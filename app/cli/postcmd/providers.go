package postcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/provider"
)

// providerFlag selects what computes labels.
func providerFlag(set *pflag.FlagSet) *[]uint {
	return set.UintSlice("provider", []uint{uint(provider.CPU)},
		"`ids` of the devices that compute labels, as listed by post providers")
}

// openProviders opens what --provider selects, and reports devices that fail.
func openProviders(ui *terminal.UI, ids []uint, threads, nice int) (*provider.Pool, error) {
	opts := provider.Options{Threads: threads, Nice: nice, Failed: func(err error, retry time.Duration) {
		fmt.Fprintf(ui.Stderr, "\n%v; the other devices continue, and this one is retried in %s\n", err, retry)
	}}
	var err error
	if opts.IDs, err = hardware.ProviderIDs(ids); err != nil {
		return nil, err
	}
	return provider.Open(opts)
}

// providerNames returns the names of what --provider selects.
func providerNames(ids []uint) string {
	if slices.Equal(ids, []uint{uint(provider.CPU)}) {
		return "the CPU" // without loading OpenCL
	}
	var names []string
	all, _ := provider.List() // opening them reports what is missing
	for _, p := range all {
		if slices.Contains(ids, uint(p.ID)) {
			names = append(names, p.Name)
		}
	}
	return strings.Join(names, " and ")
}

func postProviders(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "providers", Short: "list the devices that can compute labels",
		Long: "Lists the CPU and all OpenCL devices. GPUs have the same ids as in postcli; " +
			"ids can change when the drivers do. To exclude platforms or devices, set POST_OCL_PLATFORMS_BLACKLIST " +
			"or POST_OCL_DEVICES_BLACKLIST to a regular expression.",
	}
	asJSON := command.JSONFlag(c.Flags())
	return command.WithRun(c, func(context.Context) error {
		all, missing := provider.List()
		if *asJSON {
			return ui.PrintJSON(all)
		}
		w := ui.Table()
		list := w.List("id", "name", "compute units", "memory", terminal.Wide("largest allocation"))
		for _, p := range all {
			list.Row(p.ID, p.Name, p.ComputeUnits, mebibytes(p.Memory), mebibytes(p.MaxAlloc))
		}
		if err := w.Flush(); err != nil {
			return err
		}
		if missing != nil {
			fmt.Fprintf(ui.Stdout, "\nno GPUs: %v\n", missing)
		}
		return nil
	})
}

func mebibytes(n uint64) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprintf("%d MiB", n>>20)
}
