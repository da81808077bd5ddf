package keyfile

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"unicode/utf8"
)

// aliasSuffix matches the end of the aliases that NameOf returns.
var aliasSuffix = regexp.MustCompile(`~[0-9a-f]{8}\.key$`)

// NameOf returns the name of the identity in a key file. That is the file's name, unless Postgres, the API or a backup
// would reject it. Such a file gets a stable alias like b_ro~1a2b3c4d.key, and is never renamed.
func NameOf(file string) string {
	if utf8.ValidString(file) && file != extension {
		return file
	}
	sum := sha256.Sum256([]byte(file))
	return fmt.Sprintf("%.40s~%x%s", strings.ToValidUTF8(strings.TrimSuffix(file, extension), "_"), sum[:4], extension)
}

// FileOf returns the name of the file in dir that has, or would have, the identity with a name.
func FileOf(dir, name string) string {
	if !aliasSuffix.MatchString(name) {
		return name
	}
	if _, err := os.Lstat(filepath.Join(dir, name)); err == nil { // a restore or a replica stores it under its alias
		return name
	}
	files, _ := keyFileNames(dir) // the caller gets that error when it opens the file
	for _, file := range files {
		if NameOf(file) == name {
			return file
		}
	}
	return name
}
