package networkcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// interview asks for the values of flags. A reply is parsed like the flag, and an empty one changes nothing.
type interview struct {
	in    *bufio.Reader
	out   io.Writer
	flags *launchFlags
}

func newInterview(in io.Reader, out io.Writer, flags *launchFlags) *interview {
	return &interview{bufio.NewReader(in), out, flags}
}

type question struct {
	flag, text string
	// current returns the value that an empty reply keeps. It is nil for a list, which an empty reply ends.
	current func(*launchFlags, *config.Config) any
}

func currentStart(f *launchFlags, c *config.Config) any {
	comesFromFile := f.Checkpoint == "" && f.Start.Delay == 0 && c.IsSet("genesis.genesis-time")
	switch {
	case !f.Start.At.IsZero():
		return f.Start.At
	case comesFromFile:
		return c.Genesis.Time
	}
	return cmp.Or(f.Start.Delay, launch.DefaultDelay)
}

func currentTiming(f *launchFlags, c *config.Config) launch.Timing {
	options := f.Options
	options.Config = c
	timing, _ := options.Timing() // launch.Create reports the error after the last question
	return timing
}

var (
	nameQuestion = question{"name", "Network name", func(f *launchFlags, _ *config.Config) any { return f.Name }}
	hostQuestion = question{"host", "Host name or IP address at which members reach the services",
		func(*launchFlags, *config.Config) any { return launch.DefaultHost }}
	restartQuestion = question{"restart-time", "Time by which the services and nodes will be running, or a delay",
		currentStart}
	presetQuestion = question{"preset", "Base preset: mainnet, testnet, or fastnet for one-minute epochs",
		func(_ *launchFlags, c *config.Config) any { return cmp.Or(c.Preset, network.MainnetName) }}

	// parameterQuestions are repeated if the replies do not work together.
	parameterQuestions = []question{
		{"genesis-time", "Genesis time, such as 2030-01-02T15:00:00Z, or a delay", currentStart},
		{"layer-duration", "Layer duration",
			func(_ *launchFlags, c *config.Config) any { return c.Main.LayerDuration }},
		{"unit-size", "PoST data unit size",
			func(_ *launchFlags, c *config.Config) any {
				return humanize.IBytes(c.Post.LabelsPerUnit * post.LabelSize)
			}},
		{"disk-size", "Size of the members' largest hard disk", func(f *launchFlags, _ *config.Config) any {
			return humanize.SI(float64(cmp.Or(f.DiskSize, launch.DefaultDiskSize)), "B")
		}},
		{"layers-per-epoch", "Layers per epoch",
			func(f *launchFlags, c *config.Config) any { return currentTiming(f, c).Layers }},
		{"cycle-gap", "Cycle gap, during which identities prove their data",
			func(f *launchFlags, c *config.Config) any { return currentTiming(f, c).Gap }},
	}
	fundQuestions = []question{
		{"account", "A funded account as ADDRESS=AMOUNT, such as …=100SMH", nil},
		{"vault", "A vault as keys=HEX+HEX,required=N,amount=AMOUNT,start=LAYER,end=LAYER", nil},
	}
)

// all asks the questions that no flag has answered.
func (i *interview) all(ctx context.Context) error {
	questions := []question{nameQuestion, restartQuestion}
	if i.flags.Checkpoint == "" {
		questions = slices.Concat([]question{nameQuestion, presetQuestion}, parameterQuestions, fundQuestions)
	}
	services := &i.flags.Services
	lacksAddresses := services.BootstrapURL == "" || len(services.Bootnodes) == 0
	if services.Release == "" && lacksAddresses {
		questions = append(questions, hostQuestion)
	}
	for _, q := range questions {
		if !i.flags.set.Changed(q.flag) {
			if err := i.ask(ctx, q); err != nil {
				return err
			}
		}
	}
	return nil
}

// again asks for the parameters once more. It fails if none is changed.
func (i *interview) again(ctx context.Context) error {
	settings := len(i.flags.settings)
	when := i.flags.Start
	diskSize := i.flags.DiskSize
	for _, q := range parameterQuestions {
		if err := i.ask(ctx, q); err != nil {
			return err
		}
	}
	isUnchanged := len(i.flags.settings) == settings && i.flags.Start == when && i.flags.DiskSize == diskSize
	if isUnchanged {
		return errors.New("no parameter was changed, and nothing was written")
	}
	return nil
}

// ask repeats a question until a reply is valid, or keeps the current value. For a list it goes on to an empty reply.
func (i *interview) ask(ctx context.Context, q question) error {
	for {
		cfg, err := i.flags.resolve()
		if err != nil {
			return err
		}
		current := "no more"
		if q.current != nil {
			current = fmt.Sprint(q.current(i.flags, cfg))
		}
		fmt.Fprintf(i.out, "%s [%s]: ", q.text, cmp.Or(current, "required"))
		reply, err := i.line(ctx)
		if err != nil {
			return err
		}
		if reply == "" && current != "" {
			return nil
		}
		if err := i.flags.set.Set(q.flag, reply); err != nil {
			fmt.Fprintln(i.out, err)
		} else if q.current != nil {
			return nil
		}
	}
}

// line reads a line. A terminal's read cannot be cancelled, so it is abandoned when ctx ends.
func (i *interview) line(ctx context.Context) (string, error) {
	var line string
	done := make(chan error, 1)
	actor.Detach(func() (err error) { line, err = i.in.ReadString('\n'); return err }, func(err error) { done <- err })
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case err := <-done:
		if err != nil {
			return "", fmt.Errorf("no answer, so nothing was written: %w", err)
		}
		return strings.TrimSpace(line), nil
	}
}
