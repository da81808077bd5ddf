package tutorials

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// root is the top directory of the repository.
const root = "../../.."

// step is a block of commands or a Ctrl-C, with the output that the page prints for it.
type step struct {
	line           int
	kind, terminal string
	commands       string
	output         string
}

var (
	commandsFence = regexp.MustCompile("^```sh(?: (fails|repeat|untested)| (terminal)=(\\d))?$")
	ctrlCFence    = regexp.MustCompile("^```text ctrl-c=(\\d)$")
)

// parse returns the steps of a page. It refuses blocks that it does not know, so that none is left out by mistake.
func parse(page string) (steps []step, err error) {
	lines := strings.Split(page, "\n")
	for i := 0; i < len(lines); i++ {
		if !strings.Contains(lines[i], "```") {
			continue
		}
		s, fence, body := step{line: i + 1}, lines[i], ""
		for i++; i < len(lines) && lines[i] != "```"; i++ {
			body += lines[i] + "\n"
		}
		commands, ctrlC := commandsFence.FindStringSubmatch(fence), ctrlCFence.FindStringSubmatch(fence)
		switch {
		case i == len(lines):
			return nil, fmt.Errorf("line %d: the block has no end", s.line)
		case commands != nil:
			s.kind, s.terminal, s.commands = commands[1]+commands[2], commands[3], body
			steps = append(steps, s)
		case ctrlC != nil:
			s.kind, s.terminal, s.output = "ctrl-c", ctrlC[1], body
			steps = append(steps, s)
		case fence == "```text" && len(steps) > 0 && steps[len(steps)-1].output == "":
			steps[len(steps)-1].output = body
		default:
			return nil, fmt.Errorf("line %d: %q, expected one of the blocks that doc.go lists", s.line, fence)
		}
	}
	return steps, nil
}

func stepsOf(t *testing.T, name string) []step {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(root, "docs", "tutorials", name+".md"))
	require.NoError(t, err)
	steps, err := parse(string(page))
	require.NoError(t, err, name)
	return steps
}

var number = regexp.MustCompile(`\bN\b`)

// pattern returns what a printed line stands for, with one blank after each word.
func pattern(line string) *regexp.Regexp {
	var text string
	for word := range strings.FieldsSeq(line) {
		if word == "…" {
			text += "(.* )?"
			continue
		}
		word = number.ReplaceAllLiteralString(regexp.QuoteMeta(word), `[0-9.]*[1-9][0-9.]*`)
		text += strings.ReplaceAll(word, "…", ".*") + " "
	}
	return regexp.MustCompile("^" + text + "$")
}

// missing returns the first printed line that an output lacks; empty if it has them all.
func missing(printed, output string) string {
	rest := strings.Split(output, "\n")
	for line := range strings.Lines(printed) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		same := pattern(line)
		at := slices.IndexFunc(rest, func(got string) bool {
			return same.MatchString(strings.Join(strings.Fields(got), " ") + " ")
		})
		if at < 0 {
			return line
		}
		rest = rest[at+1:]
	}
	return ""
}

func TestParse_ReadsEachKindOfBlock(t *testing.T) {
	steps, err := parse(strings.ReplaceAll(
		"Run:\n'''sh terminal=1\na\n'''\n\n'''text\nb\n'''\n'''sh\nc\nd\n'''\n'''text ctrl-c=1\ne\n'''\n", "'", "`"))
	require.NoError(t, err)
	require.Equal(t, []step{
		{line: 2, kind: "terminal", terminal: "1", commands: "a\n", output: "b\n"},
		{line: 9, commands: "c\nd\n"},
		{line: 13, kind: "ctrl-c", terminal: "1", output: "e\n"},
	}, steps)
}

func TestParse_RefusesWhatItWouldLeaveOut(t *testing.T) {
	for _, page := range []string{
		"'''bash\na\n'''", "'''sh repaet\na\n'''", "  '''sh\n  a\n  '''", "'''sh\na", "'''text\na\n'''",
		"'''sh\na\n'''\n'''text\nb\n'''\n'''text\nc\n'''",
	} {
		_, err := parse(strings.ReplaceAll(page, "'", "`"))
		require.Error(t, err, page)
	}
}

func TestMissing_ComparesWholeLinesInOrder(t *testing.T) {
	const output = "name   balance\nfirst  0.0 SMH\nsecond 10.5 SMH (new)\n"
	for printed, line := range map[string]string{
		"name balance\n\nsecond N SMH …": "",
		"… 0.0 SMH …":                    "",
		"first N SMH":                    "first N SMH",
		"second N SMH":                   "second N SMH",
		"second …\nfirst …":              "first …",
		"first …\nfirst …":               "first …",
		"first ... SMH":                  "first ... SMH",
	} {
		require.Equal(t, line, missing(printed, output), printed)
	}
}
