package store

import (
	"fmt"
	"io/fs"
	"strings"
)

const namePrefix = "-- name: "

// Statements are the SQL statements of a package, by name.
type Statements map[string]string

// LoadStatements reads the files sql/*.sql. A file has the statements of one table or subject, each after a line
// "-- name: NAME". Text before the first such line describes the file. Names are unique in the directory.
func LoadStatements(files fs.FS) (Statements, error) {
	paths, err := fs.Glob(files, "sql/*.sql")
	if err != nil {
		return nil, err
	}
	all := make(Statements)
	for _, path := range paths {
		text, err := fs.ReadFile(files, path)
		if err != nil {
			return nil, err
		}
		for _, section := range strings.Split("\n"+string(text), "\n"+namePrefix)[1:] {
			name, body, _ := strings.Cut(section, "\n")
			name = strings.TrimSpace(name)
			body = strings.TrimSpace(body)
			if body == "" {
				return nil, fmt.Errorf("%s: statement %q is empty", path, name)
			}
			if _, found := all[name]; found {
				return nil, fmt.Errorf("%s: statement %q is defined twice", path, name)
			}
			all[name] = body
		}
	}
	return all, nil
}

// MustLoadStatements is LoadStatements for embedded files, where an error is a bug. It panics on an error.
func MustLoadStatements(files fs.FS) Statements {
	all, err := LoadStatements(files)
	if err != nil {
		panic(err)
	}
	return all
}

// Named returns the text of a statement, after the line with its name, which errors and the server's logs show. It
// panics if there is none with that name.
func (s Statements) Named(name string) string {
	text, found := s[name]
	if !found {
		panic(fmt.Sprintf("no SQL statement is named %q", name))
	}
	return namePrefix + name + "\n" + text
}

// named adds the name of a statement to its error.
func named(sql string, err error) error {
	if err == nil {
		return nil
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(sql, namePrefix), "\n")
	return fmt.Errorf("statement %s: %w", name, err)
}
