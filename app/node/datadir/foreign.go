package datadir

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/services/activation"
)

// Check returns an error for a data directory that this process must not write to.
func Check(dir string) error {
	if old := GoSpacemesh(dir); old != "" {
		return fmt.Errorf("--data-dir %s: %s is the data directory of a go-spacemesh node; "+
			"use a directory outside it, and `smeshery identity import` for its identities", dir, old)
	}
	if err := activation.CheckJournal(filepath.Join(dir, keyfile.Dir)); err != nil {
		return err
	}
	return checkOwner(dir)
}

// GoSpacemesh returns the data directory of a go-spacemesh node that has dir or one of its keys in it, also through
// links; empty if there is none. Only that node's databases know what such a key has signed.
func GoSpacemesh(dir string) string {
	keys := filepath.Join(dir, keyfile.Dir)
	old := cmp.Or(goSpacemeshAround(dir), goSpacemeshAround(keys))
	entries, _ := os.ReadDir(keys) // keyfile.Load reports that error
	for _, e := range entries {
		if old == "" && e.Type() == os.ModeSymlink {
			old = goSpacemeshAround(filepath.Join(keys, e.Name()))
		}
	}
	return old
}

// goSpacemeshAround checks a path, which may not exist yet, and the directories above its real location.
func goSpacemeshAround(path string) string {
	path, _ = filepath.Abs(path) // it fails only without a working directory, where nothing can be opened
	resolved := false
	for {
		if !resolved {
			if target, err := filepath.EvalSymlinks(path); err == nil {
				path = target
				resolved = true
			}
		}
		if isGoSpacemesh(path) {
			return path
		}
		if filepath.Dir(path) == path {
			return ""
		}
		path = filepath.Dir(path)
	}
}

// isGoSpacemesh recognizes a directory by its databases (spec 09 §12). A state.sql alone may be a download for a
// replay.
func isGoSpacemesh(dir string) bool {
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	hasStateAndKeys := has("state.sql") && has(keyfile.Dir) && !has(NetworkFile)
	return has("local.sql") || hasStateAndKeys
}
