package terminal

import (
	"fmt"
	"io"
	"log/slog"
	"os"

	"golang.org/x/term"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// UI is where a command prints, and where it asks.
type UI struct {
	Stdout, Stderr io.Writer
	// Keyboard has the replies to questions. It is nil if the command cannot ask, as in a script.
	Keyboard io.Reader
	// Live is set if Stderr is a terminal, on which a line can be written again.
	Live bool
	// Wide is set if tables have all columns, also on a terminal.
	Wide bool
	// Columns is the width of the terminal on which Stdout is shown later, if Stdout is a buffer.
	Columns int

	// log is nil until a command asks for it.
	log *telemetry.Output
}

// New returns the UI of this process.
func New(stdout, stderr *os.File) *UI {
	ui := &UI{Stdout: stdout, Stderr: stderr, Live: IsTerminal(stderr)}
	if ui.Live && term.IsTerminal(int(os.Stdin.Fd())) {
		ui.Keyboard = os.Stdin
	}
	return ui
}

// ForText returns the UI for the text that a command prints while it works. With JSON that text goes to Stderr, so that
// Stdout has only the result.
func (ui *UI) ForText(asJSON bool) *UI {
	if !asJSON {
		return ui
	}
	diverted := *ui
	diverted.Stdout = ui.Stderr
	return &diverted
}

// IsTerminal reports whether a file is a terminal that can move its cursor.
func IsTerminal(f *os.File) bool {
	info, err := f.Stat()
	if err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return false
	}
	kind := os.Getenv("TERM")
	return kind != "" && kind != "dumb"
}

// Logger returns a logger to stderr, for a command that a person waits for.
func (ui *UI) Logger(level slog.Level) *slog.Logger {
	cfg := telemetry.DefaultLogConfig()
	cfg.Level = level
	return telemetry.NewLogger(ui.Stderr, cfg)
}

// Log returns Stderr for the logger of a server. Writing to it never blocks.
func (ui *UI) Log() io.Writer {
	if ui.log == nil {
		ui.log = telemetry.NewOutput(ui.Stderr)
	}
	return ui.log
}

// FlushLog waits briefly for the lines that were written to Log.
func (ui *UI) FlushLog() {
	if ui.log != nil {
		ui.log.Flush()
	}
}

// Warn prints what a check of the machine has found.
func (ui *UI) Warn(warnings []string) {
	for _, text := range warnings {
		fmt.Fprintf(ui.Stderr, "warning: %s\n", text)
	}
}
