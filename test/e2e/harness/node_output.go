package harness

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
)

// nodeLog is the log in a node's data directory.
const nodeLog = "smeshery.log"

// output is a buffer that a test reads while a process writes to it.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// printed returns the output of the last run.
func (s *Node) printed() string { return s.out.String()[s.launched:] }

// Output returns what all runs have printed. A storage worker logs there.
func (s *Node) Output() string { return s.out.String() }

// Logged returns the node's log.
func (s *Node) Logged() string {
	s.t.Helper()
	raw, err := os.ReadFile(filepath.Join(s.Dir, nodeLog))
	require.NoError(s.t, err)
	return string(raw)
}

// AwaitLog waits until a text is in the log, after an offset.
func (s *Node) AwaitLog(since int, text string) {
	s.t.Helper()
	s.awaitText(func() string { return s.Logged()[since:] }, text)
}

// AwaitOutput waits until the last run has printed a text.
func (s *Node) AwaitOutput(text string) {
	s.t.Helper()
	s.awaitText(s.printed, text)
}

// AwaitMatch waits until the output of the last run matches a pattern, and returns the match and its groups. It has the
// patience for a whole first start, a PoST proof, and the next status of an idle node.
func (s *Node) AwaitMatch(pattern string) (match []string) {
	s.t.Helper()
	expected := regexp.MustCompile(pattern)
	waiter := Waiter{Test: s.t, Interval: 100 * time.Millisecond, Timeout: 3 * time.Minute}
	waiter.Await("the node prints "+pattern, func() bool {
		s.requireRunning()
		match = expected.FindStringSubmatch(s.printed())
		return match != nil
	})
	return match
}

func (s *Node) awaitText(read func() string, text string) {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		s.requireRunning()
		return strings.Contains(read(), text)
	}, 30*time.Second, 20*time.Millisecond, "%s", text)
}
