package lint

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	fenced     = regexp.MustCompile("(?ms)^[ \t]*```.*?^[ \t]*```[ \t]*$")
	codeSpan   = regexp.MustCompile("`[^`\n]*`")
	link       = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading    = regexp.MustCompile(`(?m)^#+ +(.*)$`)
	notInSlug  = regexp.MustCompile(`[^\pL\pN_ -]`)
	pageByPath = regexp.MustCompile(`(?:^|[^\w/.-])((?:docs|deploy|services|spec)/[\w/.-]+\.md(?:#[\w-]+)?)`)
	// diary matches how a project speaks of its own stages. The changelog and the limitations replace that.
	diary = regexp.MustCompile(`\b(parts?|issues?) +#?\d+[\s.,:;)]|\bplan\.md`)
)

func TestDocs_LinksAndAnchorsExist(t *testing.T) {
	for name, text := range texts(t) {
		if path.Ext(name) == ".md" {
			assert.Empty(t, brokenLinks(repository(), name, text), name)
		}
	}
}

// Help texts, problems and comments name pages by their path from the root.
func TestDocs_PagesThatAreNamedExist(t *testing.T) {
	for name, text := range texts(t) {
		if strings.HasSuffix(name, "_test.go") {
			continue // tests make up files
		}
		if strings.HasSuffix(name, ".up.sql") {
			continue // databases have the checksum of a migration, so its comments cannot follow a page that moves
		}
		text = link.ReplaceAllString(linesWith(text, ".md"), "]")
		for _, match := range pageByPath.FindAllStringSubmatch(text, -1) {
			assert.True(t, exists(repository(), match[1]), "%s names %s", name, match[1])
		}
	}
}

func TestDocs_IndexHasEveryPage(t *testing.T) {
	all := texts(t)
	for name := range all {
		page, ok := strings.CutPrefix(name, "docs/")
		if ok && path.Ext(page) == ".md" && path.Base(page) != "README.md" {
			assert.True(t, strings.Contains(all["docs/README.md"], "]("+page+")"), "docs/README.md lacks %s", page)
		}
	}
}

func TestDocs_AreNoDiary(t *testing.T) {
	for name, text := range texts(t) {
		if name != "internal/testutil/lint/docs_test.go" {
			text = linesWith(strings.ToLower(text), "part", "issue", "plan.md")
			assert.Empty(t, diary.FindAllString(text, -1), name)
		}
	}
}

func TestBrokenLinks(t *testing.T) {
	const page = "# A `b`, and [c](#a-b-and-c)'s\n## Twice\n## Twice\n```sh\n# comment\n[x](fenced)\n```\n" +
		"`[x](code)` [x](https://example.org) [x](#twice-1) [x](../b.md#b) [x](..) ![x](picture.png)\n" +
		"[x](#comment) [x](#twice-2) [x](../b.md#a) [x](#a-b-and-cs) [x](../../b.md)"
	files := fstest.MapFS{"d/a.md": {Data: []byte(page)}, "b.md": {Data: []byte("# B")}}
	require.Equal(t, []string{"#a-b-and-c", "picture.png", "#comment", "#twice-2", "../b.md#a", "../../b.md"},
		brokenLinks(files, "d/a.md", page))
}

// linesWith returns the lines that have one of the words. A regular expression would need seconds for all sources.
func linesWith(text string, words ...string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if slices.ContainsFunc(words, func(word string) bool { return strings.Contains(line, word) }) {
			out.WriteString(line)
		}
	}
	return out.String()
}

func brokenLinks(files fs.FS, name, text string) (broken []string) {
	prose := codeSpan.ReplaceAllString(fenced.ReplaceAllString(text, ""), "")
	for _, match := range link.FindAllStringSubmatch(prose, -1) {
		target := path.Join(path.Dir(name), match[1])
		if strings.HasPrefix(match[1], "#") {
			target = name + match[1]
		}
		if !strings.Contains(match[1], ":") && !exists(files, target) {
			broken = append(broken, match[1])
		}
	}
	return broken
}

// exists reports whether a file or a directory exists, and the heading after "#" if there is one.
func exists(files fs.FS, target string) bool {
	name, anchor, ok := strings.Cut(target, "#")
	if !ok {
		_, err := fs.Stat(files, name)
		return err == nil
	}
	text, err := fs.ReadFile(files, name)
	return err == nil && slices.Contains(anchors(string(text)), anchor)
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(text string) []string {
	out, found := anchorCache.Load(text)
	if found {
		return out.([]string)
	}
	var all []string
	seen := make(map[string]int)
	for _, match := range heading.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
		title := strings.ToLower(link.ReplaceAllString(match[1], ""))
		slug := strings.ReplaceAll(notInSlug.ReplaceAllString(title, ""), " ", "-")
		seen[slug]++
		if seen[slug] > 1 {
			slug += "-" + strconv.Itoa(seen[slug]-1)
		}
		all = append(all, slug)
	}
	anchorCache.Store(text, all)
	return all
}

// anchorCache has the anchors by the text of their page: the glossary alone has hundreds of links.
var anchorCache sync.Map

func repository() fs.FS { return os.DirFS("../../..") }

// texts returns the documents, sources, manifests and scripts of the repository, by their paths.
func texts(t *testing.T) map[string]string {
	t.Helper()
	all, err := readTexts()
	require.NoError(t, err)
	require.Contains(t, all, "README.md")
	return all
}

var readTexts = sync.OnceValues(func() (map[string]string, error) {
	kinds := []string{".md", ".go", ".proto", ".sql", ".yaml", ".yml", ".tpl", ".txt", ".html", ".bash", ".tsv", ""}
	all := make(map[string]string)
	err := fs.WalkDir(repository(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := strings.HasPrefix(d.Name(), ".") && !slices.Contains([]string{".", ".ci", ".github"}, name)
		if d.IsDir() && (hidden || name == "bin") {
			return fs.SkipDir
		}
		if !d.Type().IsRegular() || !slices.Contains(kinds, path.Ext(name)) {
			return nil
		}
		raw, err := fs.ReadFile(repository(), name)
		all[name] = string(raw)
		return err
	})
	return all, err
})
