package aging

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
)

var (
	repository = os.DirFS("../../..")
	// sqlDirectory matches the statements of a service or of a reader. Its group is their owner.
	sqlDirectory = regexp.MustCompile(`^(?:services|internal/domain)/((?:read/)?[\w-]+)/(?:.*/)?sql$`)

	comment        = regexp.MustCompile(`--.*`)
	namedParameter = regexp.MustCompile(`@\w+`)
	limitParameter = regexp.MustCompile(`(?:LIMIT|OFFSET|FIRST) ([$@]\w+)`)
	optionalFilter = regexp.MustCompile(`[$@]\w+(::\S+)? IS NULL`)
)

// statement belongs to a service, such as "state", or to the reader of a schema, such as "read/state".
type statement struct{ owner, name, text string }

func (s statement) String() string { return s.owner + ":" + s.name }

func allStatements(t *testing.T) (all []statement) {
	collect := func(dir string, _ fs.DirEntry, err error) error {
		match := sqlDirectory.FindStringSubmatch(dir)
		if match == nil {
			return err
		}
		files, err := fs.Sub(repository, path.Dir(dir))
		require.NoError(t, err)
		for name, text := range store.MustLoadStatements(files) {
			if strings.HasPrefix(name, "select_") { // the first half of a statement of the task queue
				text += "\nTABLE chosen"
			}
			all = append(all, statement{match[1], name, comment.ReplaceAllString(text, "")})
		}
		return nil
	}
	require.NoError(t, fs.WalkDir(repository, "services", collect))
	require.NoError(t, fs.WalkDir(repository, "internal/domain", collect))
	return all
}

// calls returns the arguments of each call that is measured.
func (s statement) calls() (all []arguments) {
	limits := make(arguments)
	for _, match := range limitParameter.FindAllStringSubmatch(s.text, -1) {
		limits[match[1]] = "10"
	}
	for _, c := range cases {
		if c.statement == s.String() {
			call := maps.Clone(limits)
			maps.Copy(call, c.arguments)
			all = append(all, call)
		}
	}
	if all == nil {
		return []arguments{limits}
	}
	return all
}

// numbered returns the text and the arguments with $1 and so on in place of names, which Postgres does not know.
func (s statement) numbered(named arguments) (string, arguments) {
	var names []string
	number := func(name string) string {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		return "$" + strconv.Itoa(slices.Index(names, name)+1)
	}
	text := namedParameter.ReplaceAllStringFunc(s.text, number)
	numbered := make(arguments)
	for parameter, value := range named {
		numbered[namedParameter.ReplaceAllStringFunc(parameter, number)] = value
	}
	return text, numbered
}

// planCacheMode imitates the readers, which have Postgres plan a statement with optional filters for each call.
func (s statement) planCacheMode() string {
	if optionalFilter.MatchString(s.text) || strings.Contains(s.text, "count_rows(") {
		return "force_custom_plan"
	}
	return "auto"
}
