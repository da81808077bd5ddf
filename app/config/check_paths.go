package config

import (
	"os"
	"reflect"
	"regexp"
	"strings"
)

var (
	// pathSetting matches the names of the settings that have the path of a file or a directory.
	pathSetting = regexp.MustCompile(
		`(dir|-folder|-root|-file|-cert|-tls-key|-certifier-keys|-credentials|-destination|\.disks|recovery-uri)$`)
	// windowsDrive matches a drive letter, also after the working directory was put before it.
	windowsDrive = regexp.MustCompile(`(^|[/=])[A-Za-z]:([/\\]|$)`)
)

// IsWindowsPath reports whether a path was written for Windows, and this is another system. It would be the name of a
// file in the working directory here.
func IsWindowsPath(path string) bool {
	return os.PathSeparator != '\\' && (strings.Contains(path, `\`) || windowsDrive.MatchString(path))
}

// windowsPaths refuses the paths of a configuration file that has moved from Windows.
func (c *checker) windowsPaths() {
	for _, l := range c.leaves() {
		isUsedPath := pathSetting.MatchString(l.path) && setting(l.path).Kind != Unused
		if !isUsedPath || !c.set[l.path] {
			continue
		}
		for _, path := range textsOf(l.value) {
			if IsWindowsPath(path) {
				c.add(l.path, "%s has a drive letter or a backslash, as on Windows; use the path on this system, "+
					"such as the disk's mount point", path)
			}
		}
	}
}

// textsOf returns the strings of a setting that is a string or a list.
func textsOf(value reflect.Value) (texts []string) {
	if value.Kind() == reflect.String {
		return []string{value.String()}
	}
	for i := 0; value.Kind() == reflect.Slice && i < value.Len(); i++ {
		texts = append(texts, textsOf(value.Index(i))...)
	}
	return texts
}
