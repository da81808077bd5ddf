package postcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/hardware"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/opencl"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// Speed is the result of post bench for one device.
type Speed struct {
	Provider uint32 `json:"provider"`
	Name     string `json:"name"`
	Driver   string `json:"driver,omitempty"`
	// Labels is 0 if the device has failed with Error.
	Labels float64 `json:"labels_per_second"`
	Error  string  `json:"error,omitempty"`
	// Variant is the variant of the OpenCL kernel that the device uses. Trials has all variants, with --report.
	Variant *opencl.Variant  `json:"variant,omitempty"`
	Trials  []provider.Trial `json:"variants,omitempty"`

	device provider.Provider
}

// failure returns why the device must not be planned with.
func (s *Speed) failure() error {
	if s.Error != "" {
		return fmt.Errorf("provider %d fails: %s", s.Provider, s.Error)
	}
	if first := slices.IndexFunc(s.Trials, provider.Trial.ShowsFault); first >= 0 {
		trial := s.Trials[first]
		return fmt.Errorf("provider %d fails with kernel variant %q: %s", s.Provider, trial.Variant, trial.Error)
	}
	return nil
}

// bench has the flags of post bench.
type bench struct {
	ui       *terminal.UI
	ids      []uint
	scryptN  uint64
	threads  int
	duration time.Duration
	report   bool
	asJSON   *bool
}

func postBench(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "bench [flags]", Short: "measure how fast devices compute labels",
		Long: "Measures labels per second on every device, or on those selected by --provider. " +
			"The command fails if any device fails. With --report, it also measures every OpenCL kernel variant, " +
			"compares its labels with the CPU's, and prints Markdown that you can paste into an issue. " +
			"That takes a few minutes per GPU.",
	}
	b := &bench{ui: ui, asJSON: command.JSONFlag(c.Flags())}
	c.Flags().UintSliceVar(&b.ids, "provider", nil, "device `ids`, as listed by post providers (default all)")
	c.Flags().Uint64Var(&b.scryptN, "scrypt-n", 8192, "scrypt `N` parameter for labels")
	c.Flags().IntVar(&b.threads, "threads", hardware.DefaultThreads(), "`cores` to use")
	c.Flags().DurationVar(&b.duration, "duration", 5*time.Second, "measurement `time` per device")
	c.Flags().BoolVar(&b.report, "report", false, "measure and check every kernel variant")
	return command.WithRun(c, b.run)
}

func (b *bench) run(ctx context.Context) error {
	if !(post.Scrypt{N: b.scryptN, R: 1, P: 1}).Valid() {
		return command.Usagef("--scrypt-n %d: %v", b.scryptN, post.ErrScryptParams)
	}
	devices, err := b.devices()
	if err != nil {
		return err
	}
	var results []Speed
	var failures []error
	for _, d := range devices {
		result, err := b.measure(ctx, d)
		if err != nil {
			return err
		}
		results = append(results, result)
		failures = append(failures, result.failure())
	}
	if err := b.print(results); err != nil {
		return err
	}
	return errors.Join(failures...)
}

// devices returns each device on its own: in a pool, the cores would compute the labels of one that fails.
func (b *bench) devices() ([]provider.Device, error) {
	ids, err := hardware.ProviderIDs(b.ids)
	if err != nil {
		return nil, err
	}
	if len(ids) == 0 {
		all, _ := provider.List() // the cores are always in it
		for _, p := range all {
			ids = append(ids, p.ID)
		}
	}
	return provider.Devices(ids, b.threads)
}

// measure fails only with the context's error. That of the device is a part of the result.
func (b *bench) measure(ctx context.Context, d provider.Device) (Speed, error) {
	result := Speed{Provider: d.ID, Name: d.Name, Driver: d.Driver, device: d.Provider}
	labels, err := provider.Speed(ctx, d, b.scryptN, b.duration)
	d.Close() // the trials need its memory
	if err != nil {
		result.Error = err.Error()
	} else {
		result.Labels = labels
		result.Variant = d.Variant()
	}
	if !b.report {
		return result, ctx.Err()
	}
	result.Trials, err = d.Survey(ctx, b.scryptN, func(done, total int) {
		fmt.Fprintf(b.ui.Stderr, "provider %d: measuring variant %d of %d\n", d.ID, done+1, total)
	})
	return result, errors.Join(err, ctx.Err())
}

func (b *bench) print(results []Speed) error {
	switch {
	case *b.asJSON:
		return b.ui.PrintJSON(results)
	case b.report:
		writeReport(b.ui.Stdout, b.scryptN, results)
	default:
		for _, r := range results {
			fmt.Fprintf(b.ui.Stdout, "%10d  %s: %s\n", r.Provider, r.Name, speedText(r.Labels))
		}
	}
	return nil
}

func speedText(labelsPerSecond float64) string {
	if labelsPerSecond == 0 {
		return "failed"
	}
	return fmt.Sprintf("%.0f labels/s (%.2f MB/s)", labelsPerSecond, labelsPerSecond*post.LabelSize/1e6)
}
