package tutorials

import (
	"bytes"
	"io"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

// screen is a terminal of 80 by 24, the size with which most terminals open. It records what is written to it.
type screen struct {
	mu      sync.Mutex
	written bytes.Buffer
	// drained is closed when no process has the terminal open, and all output has been read.
	drained chan struct{}
}

// openScreen returns a new terminal, and its device for a command. The caller must close the device.
func openScreen(t *testing.T) (*screen, *os.File) {
	t.Helper()
	control, device := harness.OpenTerminal(t)
	s := &screen{drained: make(chan struct{})}
	go func() {
		defer close(s.drained)
		_, _ = io.Copy(s, control) // Linux reports the end as an error
	}()
	return s, device
}

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.written.Write(p)
}

// awaitRest waits for the last output of a command that has ended. A process that it has left behind may keep the
// terminal open for ever.
func (s *screen) awaitRest() {
	select {
	case <-s.drained:
	case <-time.After(5 * time.Second):
	}
}

var (
	controlSequence = regexp.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]`)
	lineEnds        = regexp.MustCompile(`\r*\n|\r`)
)

// text returns each line that the screen has shown, also those that were overwritten. A line that has appeared before
// in a live view is left out. A line that the terminal has continued in another row is one line.
func (s *screen) text() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var text strings.Builder
	seen := make(map[string]bool)
	for _, line := range lineEnds.Split(s.written.String(), -1) {
		plain := controlSequence.ReplaceAllString(line, "")
		if isRedrawn := plain != line && seen[plain]; !isRedrawn {
			text.WriteString(plain + "\n")
		}
		seen[plain] = true
	}
	return text.String()
}

func TestShell_HasATerminalOf80By24(t *testing.T) {
	s := startShell(t, `stty size <&1; printf 'a\033[K\n\033[1Fa\033[K\nb\rc'`)
	<-s.ended
	require.Equal(t, "24 80\na\nb\nc\n", s.output())
}
