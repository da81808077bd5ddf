package config

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

const (
	// programDir is the name of the directory that has the default data directories.
	programDir = "smeshery"
	// standaloneDir is the default of the preset standalone as settings.tsv has it. Place.dataDir finds the real one.
	standaloneDir = "$HOME/.local/share/smeshery/standalone"
)

// DataDir returns the default data directory of the command with that name, such as testnet.
func DataDir(name string) string { return machine().dataDir(name) }

// dataDir prefers a directory that exists, because a node must not start with new keys in a session that sets
// XDG_DATA_HOME while the session of its first start did not.
func (p *Place) dataDir(name string) string {
	usualData := filepath.Join(p.Home, ".local", "share")
	chosen := filepath.Join(cmp.Or(p.Data, usualData), programDir, name)
	usual := filepath.Join(usualData, programDir, name)
	for _, dir := range []string{chosen, usual} {
		if mayExist(dir) {
			return dir
		}
	}
	return chosen
}

// mayExist also reports true if the parent of a path is closed to this user, or is a link to a disk that is absent.
func mayExist(path string) bool {
	parent := filepath.Dir(path)
	if _, err := os.Lstat(parent); err != nil {
		return false
	}
	if _, err := os.Stat(parent); err != nil {
		return true
	}
	_, err := os.Lstat(path)
	return err == nil || errors.Is(err, fs.ErrPermission)
}

// userData returns the value of Place.Data on this machine.
func userData(home string) string {
	if dir := os.Getenv("XDG_DATA_HOME"); filepath.IsAbs(dir) { // the specification declares other paths invalid
		return dir
	}
	switch runtime.GOOS {
	case "darwin":
		return filepath.Join(home, "Library", "Application Support")
	case "windows":
		return os.Getenv("LocalAppData")
	}
	return ""
}
