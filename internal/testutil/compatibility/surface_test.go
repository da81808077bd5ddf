//go:build history

package compatibility

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// surface is what a release offers to its users, and what it requires of them.
type surface struct {
	// offers has the names by which a changelog may mention each offer.
	offers map[string][]string
	// requires maps each requirement to the offer that it belongs to. A new offer may have any requirements.
	requires map[string]string
}

func newSurface() surface { return surface{make(map[string][]string), make(map[string]string)} }

func (s surface) offer(what string, names ...string) { s.offers[what] = names }

func (s surface) has(what string) bool {
	_, found := s.offers[what]
	return found
}

// breaks returns what works with the surface before, but not with this one, each with its names.
func (s surface) breaks(before surface) map[string][]string {
	found := make(map[string][]string)
	for offer, names := range before.offers {
		if !s.has(offer) {
			found["gone: "+offer] = names
		}
	}
	for requirement, offer := range s.requires {
		if _, old := before.requires[requirement]; !old && before.has(offer) {
			found["newly required: "+requirement] = s.offers[requirement]
		}
	}
	return found
}

// unannounced returns the breaks of which no name is in an entry of announced.
func unannounced(breaks map[string][]string, announced []string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(breaks)), func(found string) bool {
		return slices.ContainsFunc(breaks[found], func(name string) bool {
			return slices.ContainsFunc(announced, func(entry string) bool { return mentions(entry, name) })
		})
	})
}

var codeSpan = regexp.MustCompile("`[^`]+`")

// mentions reports whether one span of code in an entry has all words of a name.
func mentions(entry, name string) bool {
	return slices.ContainsFunc(codeSpan.FindAllString(entry, -1), func(span string) bool {
		words := strings.FieldsFunc(span, func(r rune) bool { return strings.ContainsRune("`=: \n", r) })
		isMissing := func(word string) bool { return !slices.Contains(words, word) }
		return !slices.ContainsFunc(strings.Fields(name), isMissing)
	})
}

const breaksHeading = "### Breaking changes"

// announcedIn returns the entries below breaksHeading of all versions after the last release.
func announcedIn(changelog, lastVersion string) (entries []string) {
	newer, _, _ := strings.Cut(changelog, "\n## "+lastVersion+" ")
	for _, section := range strings.Split(newer, "\n"+breaksHeading+"\n")[1:] {
		section, _, _ = strings.Cut(section, "\n### ")
		section, _, _ = strings.Cut(section, "\n## ")
		entries = append(entries, strings.Split(section, "\n- ")[1:]...)
	}
	return entries
}

func requireCompatible(t *testing.T, before, after surface) {
	t.Helper()
	require.NotEmpty(t, before.offers)
	version, err := lastRelease("version")
	require.NoError(t, err)
	breaks := after.breaks(before)
	for _, found := range unannounced(breaks, announcedIn(read(t, working, "CHANGELOG.md"), version)) {
		t.Errorf("%s; if users gain by that, add an entry with `%s` and the upgrade step below %q in CHANGELOG.md",
			found, strings.Join(breaks[found], "` or `"), breaksHeading)
	}
}

func TestChangelog_AnnouncesOnlyTheBreaksThatItNames(t *testing.T) {
	changelog := strings.ReplaceAll(`# Changelog

## Unreleased

- '--elsewhere' is faster.

### Breaking changes

- 'smeshery disk drain NAME
  --force' is gone; use '--yes'. So is --in-prose.
- Replace 'nats.size: 3' and '--prefix-and-more'.

### Fixes

- '--fixed' works.

## 1.0.0 - 2027-01-31

### Breaking changes

- '--released' is gone.
`, "'", "`")
	breaks := make(map[string][]string)
	missing := []string{"--elsewhere", "--fixed", "--in-prose", "--prefix", "--released", "disk add --force", "nats"}
	for _, name := range append([]string{"disk drain --force", "nats.size"}, missing...) {
		breaks[name] = []string{name}
	}
	require.Equal(t, missing, unannounced(breaks, announcedIn(changelog, "1.0.0")))
}
