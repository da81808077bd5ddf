//go:build history

package compatibility

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

func settingsOf(t *testing.T, tree fs.FS) surface {
	t.Helper()
	s := newSurface()
	s.offers["network.json"] = true
	for row := range strings.Lines(read(t, tree, find(t, tree, `/config/settings\.tsv$`)[0])) {
		columns := strings.Split(row, "\t")
		path, flag, kind := columns[0], columns[1], columns[2]
		s.offers["setting "+path] = true
		if flag != "" {
			s.offers["flag --"+flag+" of "+path] = true
		}
		// Config.SaveNetwork always writes these, and a release refuses a file with a setting that it does not know.
		if kind == "pinned" || kind == "scheduled" {
			s.requires[path+" in network.json"] = "network.json"
		}
	}
	return s
}

func TestSettings_StillExist(t *testing.T) {
	requireCompatible(t, settingsOf(t, released(t)), settingsOf(t, working))
}

var subject = regexp.MustCompile(`subject: +"([^"]+)"`)

func subjectsOf(t *testing.T, tree fs.FS) surface {
	t.Helper()
	s := newSurface()
	for _, path := range find(t, tree, `^internal/contract/\w+\.go$`) {
		if !strings.HasSuffix(path, "_test.go") {
			for _, m := range subject.FindAllStringSubmatch(read(t, tree, path), -1) {
				s.offers["subject "+m[1]] = true
			}
		}
	}
	return s
}

// The messages on these subjects are left to buf breaking.
func TestSubjects_StillExist(t *testing.T) {
	requireCompatible(t, subjectsOf(t, released(t)), subjectsOf(t, working))
}
