package version

import (
	"crypto/sha256"
	_ "embed" // archive.txt
	"encoding/hex"
	"io"
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"
)

// next is the next release. The commit that names a release in CHANGELOG.md raises it.
const next = "v0.5.0"

// Set by the linker (-X), in the Makefile.
var linkedRelease, linkedCommit string

//go:embed archive.txt
var archive string

// Info describes a build.
type Info struct {
	// Version is the release such as v1.2.3, or v1.2.3-devel before it.
	Version string
	// Commit is the git commit with +modified if files were changed; without git the
	// checksum of the module, or of the executable.
	Commit string
}

// Get describes the running program.
var Get = sync.OnceValue(func() Info {
	stamp, ok := debug.ReadBuildInfo()
	if !ok {
		stamp = &debug.BuildInfo{}
	}
	i := resolve(linkedRelease, linkedCommit, archive, stamp)
	if i.Commit == "" {
		i.Commit = executable()
	}
	return i
})

var (
	released = regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)
	pseudo   = regexp.MustCompile(`^v.+[-.]\d{14}-([0-9a-f]{12})(\+.*)?$`)
	archived = regexp.MustCompile(`^([0-9a-f]{40,64})(?: .*?\btag: (v[^,\s]+))?`)
)

// resolve returns each value from the most exact source that has it.
func resolve(release, commit, archive string, stamp *debug.BuildInfo) Info {
	settings := make(map[string]string)
	for _, s := range stamp.Settings {
		settings[s.Key] = s.Value
	}
	revision := settings["vcs.revision"]
	if revision != "" && settings["vcs.modified"] == "true" {
		revision += "+modified"
	}
	// The empty strings make the indexes valid without a match. Group 1 is the commit, and group 2 of an archive is its
	// tag.
	export := append(archived.FindStringSubmatch(archive), "", "", "")
	module := append(pseudo.FindStringSubmatch(stamp.Main.Version), "", "")
	return Info{
		Version: first(matching(released, release), matching(released, stamp.Main.Version),
			matching(released, export[2]), next+"-devel"),
		Commit: first(commit, revision, export[1], module[1], stamp.Main.Sum),
	}
}

func matching(pattern *regexp.Regexp, text string) string { return pattern.FindString(text) }

func first(texts ...string) string {
	for _, t := range texts {
		if t = strings.TrimSpace(t); t != "" {
			return t
		}
	}
	return ""
}

// executable returns the hash of the running program, for builds without any other info.
func executable() string {
	path, err := os.Executable()
	if err != nil {
		return "unknown"
	}
	f, err := os.Open(path)
	if err != nil {
		return "unknown"
	}
	defer func() { _ = f.Close() }()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "unknown"
	}
	return "sha256:" + hex.EncodeToString(h.Sum(nil))
}
