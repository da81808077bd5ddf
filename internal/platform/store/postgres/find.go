package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// ErrNotInstalled is returned if the PostgreSQL server programs are not found.
var ErrNotInstalled = errors.New("no PostgreSQL server binaries found; install the Debian package postgresql " +
	"(apt-get install postgresql), or add their directory to PATH")

// programs are required in a directory of server programs.
var programs = []string{"postgres", "initdb"}

// distributionDirs are the directories of distributions that are not in PATH.
var distributionDirs = []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/libexec/postgresql*"}

// installed returns the directories with server programs: the distribution's from the newest on, then those in PATH.
func installed() []string {
	var dirs []string
	for _, pattern := range distributionDirs {
		found, _ := filepath.Glob(pattern)
		dirs = append(dirs, found...)
	}
	slices.SortFunc(dirs, func(a, b string) int { return versionOf(b) - versionOf(a) })
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		if real, err := filepath.EvalSymlinks(filepath.Join(dir, "postgres")); err == nil && filepath.IsAbs(dir) {
			dirs = append(dirs, filepath.Dir(real))
		}
	}
	return slices.DeleteFunc(dirs, func(d string) bool { return !hasAllPrograms(d) })
}

// FindBinDir returns the directory of the server programs with a major version, which must be
// the version of existing data; 0 is the newest.
func FindBinDir(ctx context.Context, major int) (string, error) {
	dirs := installed()
	if len(dirs) == 0 {
		return "", ErrNotInstalled
	}
	if major == 0 {
		return dirs[0], nil
	}
	for _, d := range dirs {
		if programMajor(ctx, d) == major {
			return d, nil
		}
	}
	return "", fmt.Errorf("the data requires PostgreSQL %[1]d, which is not installed (found only %[2]s); "+
		"install postgresql-%[1]d from your distribution or from apt.postgresql.org, "+
		"or add a directory with its binaries to PATH. Then `smeshery node migrate --data-dir DIR "+
		"--upgrade-postgres` can upgrade the data to a newer version",
		major, strings.Join(dirs, ", "))
}

func hasAllPrograms(dir string) bool {
	for _, p := range programs {
		if st, err := os.Stat(filepath.Join(dir, p)); err != nil || st.IsDir() {
			return false
		}
	}
	return true
}

// versionOf returns the version in the name of a directory, for sorting.
func versionOf(dir string) int {
	for part := range strings.SplitSeq(dir, "/") {
		if n, err := strconv.Atoi(strings.TrimLeft(part, "pgsqlotre-")); err == nil {
			return n
		}
	}
	return 0
}

// programMajor returns the major version of the server program; 0 if that does not run.
func programMajor(ctx context.Context, dir string) (major int) {
	cmd := exec.CommandContext(ctx, filepath.Join(dir, "postgres"), "--version")
	cmd.Dir = "/"
	cmd.Env = []string{} // the server gets no LD_LIBRARY_PATH either
	out, _ := cmd.Output()
	_, _ = fmt.Sscanf(string(out), "postgres (PostgreSQL) %d", &major)
	return major
}
