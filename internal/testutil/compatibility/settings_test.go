//go:build history

package compatibility

import (
	"io/fs"
	"strings"
	"testing"
)

func settingsOf(t *testing.T, tree fs.FS) surface {
	t.Helper()
	s := newSurface()
	for row := range strings.Lines(read(t, tree, find(t, tree, `/config/settings\.tsv$`)[0])) {
		columns := strings.Split(row, "\t")
		path, flag, kind := columns[0], columns[1], columns[2]
		names := []string{path}
		if flag != "" {
			names = append(names, "--"+flag)
			s.offer("flag --"+flag+" of "+path, names...)
		}
		s.offer("setting "+path, names...)
		if kind != "unused" {
			s.offer("effect of the setting "+path, names...)
		}
	}
	return s
}

func TestSettings_StillExist(t *testing.T) {
	requireCompatible(t, settingsOf(t, released(t)), settingsOf(t, working))
}
