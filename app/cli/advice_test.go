package cli

import (
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/command"
)

// notAdvice are the records of history, and the descriptions of other programs.
var notAdvice = []string{"CHANGELOG.md", "spec", "testdata"}

var (
	// stringJoint is between two parts of a Go string, which may divide a command.
	stringJoint = regexp.MustCompile("[\"`] \\+\n\t*[\"`]")
	// mention has what stands before the program's name, and up to three words after it.
	mention = regexp.MustCompile("(?m)(-[ncUd] |--namespace |\\('|[=(,] ?\"|[`\"]|bin/|^|[^\\w./-])" +
		`smeshery((?: [a-z][a-z0-9-]*){1,3})([=/:_]|\.\w)?`)
)

// wrongCommands returns the commands in a text that do not exist. An unknown first word counts only in quotes, and
// after a path. Elsewhere, also at the start of a Go string, it may be prose.
func wrongCommands(root *cobra.Command, text string) (wrong []string) {
	for _, match := range mention.FindAllStringSubmatch(stringJoint.ReplaceAllString(text, ""), -1) {
		before := match[1]
		words := strings.Fields(match[2])
		if endsWithPath := match[3] != ""; endsWithPath {
			words = words[:len(words)-1]
		}
		// The word is also the name of a namespace, of a container, and of locks in SQL.
		isOtherName := strings.HasPrefix(before, "-") || before == "('"
		if isOtherName || len(words) == 0 {
			continue
		}
		found, rest, _ := root.Find(words)
		isUnknown := command.IsParent(found) && len(rest) > 0
		isCommandLine := before == "`" || before == `"` || before == "bin/" || found != root
		if isUnknown && isCommandLine {
			wrong = append(wrong, strings.Join(words, " "))
		}
	}
	return wrong
}

func TestWrongCommands(t *testing.T) {
	const text = "Run `smeshery node peers`, bin/smeshery migrate -d a, or \"smeshery \" +\n\t\"node work\".\n" +
		"`smeshery stats`; `smeshery disk list`; `smeshery identity info a`; kubectl -n smeshery wait; smeshery is one"
	require.Equal(t, []string{"node peers", "migrate", "node work", "stats"},
		wrongCommands(Commands(io.Discard), text))
}

func TestDocumentsAndMessages_AdviseOnlyPresentCommands(t *testing.T) {
	root := Commands(io.Discard)
	repository := os.DirFS("../..")
	kinds := []string{
		".md", ".go", ".proto", ".yaml", ".tpl", ".txt", ".html", ".bash", ".tsv", ".json", ".service", "",
	}
	require.NoError(t, fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		isExempt := isHidden || name == "bin" || slices.Contains(notAdvice, name)
		if isExempt && entry.IsDir() {
			return fs.SkipDir
		}
		isTest := strings.HasSuffix(name, "_test.go") || strings.Contains(name, "/testdata/") // they make mistakes
		if isExempt || isTest || !entry.Type().IsRegular() || !slices.Contains(kinds, path.Ext(name)) {
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		if strings.Contains(string(text), "smeshery ") {
			assert.Empty(t, wrongCommands(root, string(text)), name)
		}
		return err
	}))
}
