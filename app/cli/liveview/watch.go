package liveview

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

const (
	watchInterval = 2 * time.Second
	// watchTimeout is for how long an old output stays on the screen while a node does not reply.
	watchTimeout = 15 * time.Second
)

// Watchable gives the flag --watch to a command that only reads, and returns the command.
func Watchable(ui *terminal.UI, c *cobra.Command) *cobra.Command {
	c.Flags().BoolP("watch", "w", false, "refresh the output whenever it changes, until Ctrl-C")
	once := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		if !IsWatched(c) {
			return once(c, args)
		}
		ctx := c.Context()
		defer c.SetContext(ctx)
		asJSON, _ := c.Flags().GetBool("json") // a command without that flag prints text
		w := &watch{ui: ui, asJSON: asJSON, once: func(ctx context.Context) error {
			c.SetContext(ctx)
			return once(c, args)
		}}
		return w.run(ctx)
	}
	return c
}

// IsWatched reports whether a Watchable command has been given --watch.
func IsWatched(c *cobra.Command) bool {
	isSet, _ := c.Flags().GetBool("watch") // Watchable has declared it
	return isSet
}

// watch repeats a command.
type watch struct {
	ui     *terminal.UI
	asJSON bool
	once   func(context.Context) error
}

// run ends with the error of the first run, which is usually a mistake in the command line. A later error is shown in
// the place of the output, so that a watch outlasts a restart of the node.
func (w *watch) run(ctx context.Context) error {
	first, err := w.capture(ctx) // it may ask for a password, so it has no timeout
	if err != nil {
		return err
	}
	screen := ScreenOf(w.ui)
	if w.asJSON { // a reader of JSON needs whole documents
		screen.Terminal = -1
	}
	isFirst := true
	return Repaint(ctx, screen, watchInterval, func(ctx context.Context, _ Size) []string {
		text := first
		if !isFirst {
			text = w.repeat(ctx)
		}
		isFirst = false
		if screen.Terminal >= 0 {
			now := time.Now()
			text = fmt.Sprintf("%s; press Ctrl-C to stop\n\n%s", terminal.TimeOfDay(now, now), text)
		}
		return SplitLines(text)
	})
}

// repeat returns the output of a further run, or its error.
func (w *watch) repeat(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	// The first run has printed the warnings, and more lines below the view would move it.
	stderr := w.ui.Stderr
	w.ui.Stderr = io.Discard
	defer func() { w.ui.Stderr = stderr }()

	text, err := w.capture(ctx)
	if err == nil {
		return text
	}
	if w.asJSON {
		document, _ := json.Marshal(terminal.Object{"error": err.Error()}) // a string cannot fail
		return string(document)
	}
	table := terminal.NewTable(w.ui.Width())
	terminal.Row(table, "error", err)
	return table.Text()
}

// capture runs the command, and returns what it has printed. A failed check is no error here, because the output shows
// it.
func (w *watch) capture(ctx context.Context) (string, error) {
	var text strings.Builder
	stdout := w.ui.Stdout
	w.ui.Columns = w.ui.Width()
	w.ui.Stdout = &text
	defer func() { w.ui.Stdout = stdout }()

	err := w.once(ctx)
	if errors.Is(err, command.ErrCheckFailed) {
		err = nil
	}
	return text.String(), err
}
