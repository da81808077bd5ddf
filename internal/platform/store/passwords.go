package store

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgpassfile"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// SetPasswords sets the passwords of all roles of the schemas to those in
// a file with the format of PGPASSFILE. Missing passwords are generated and appended. url is
// that for Migrate. A repeat sets the same passwords.
func SetPasswords(ctx context.Context, url, passfile string, schemas ...Schema) error {
	roles := []string{ReaderRole}
	for _, s := range schemas {
		roles = append(roles, WriterRole(s.Name))
	}
	passwords, err := readPasswords(passfile, roles)
	if err != nil {
		return err
	}
	conn, err := Connect(ctx, url)
	if err != nil {
		return fmt.Errorf("set passwords: %w", err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	for _, role := range roles {
		// Names and passwords are validated and need no quoting.
		if _, err := conn.Exec(ctx, "ALTER ROLE "+role+" LOGIN PASSWORD '"+passwords[role]+"'"); err != nil {
			return fmt.Errorf("set the password of %s: %w", role, err)
		}
	}
	return nil
}

// readPasswords returns the passwords of roles, and appends missing ones to the file.
func readPasswords(path string, roles []string) (map[string]string, error) {
	raw, err := textfile.ReadRaw(path, textfile.Small)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("service passwords: %w", err)
	}
	text, err := textfile.Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	found, err := parsePasswords(path, text)
	if err != nil {
		return nil, err
	}
	var added strings.Builder
	if len(text) > 0 && text[len(text)-1] != '\n' {
		added.WriteByte('\n')
	}
	for _, role := range roles {
		if found[role] != "" {
			continue
		}
		if !utf8.Valid(raw) {
			return nil, fmt.Errorf("%s: cannot add a password for %s: %w", path, role, textfile.ErrNotText)
		}
		found[role] = rand.Text()
		fmt.Fprintf(&added, "*:*:*:%s:%s\n", role, found[role])
	}
	return found, appendTo(path, added.String())
}

// parsePasswords returns the password of each role in a file of libpq, whose lines are
// HOST:PORT:DATABASE:ROLE:PASSWORD.
func parsePasswords(path string, raw []byte) (map[string]string, error) {
	file, err := pgpassfile.ParsePassfile(bytes.NewReader(raw))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	found := make(map[string]string)
	for _, line := range file.Entries {
		if strings.ContainsAny(line.Password, `'\`) {
			return nil, fmt.Errorf("%s: the password of %s must not contain quotes or backslashes", path, line.Username)
		}
		if _, ok := found[line.Username]; !ok { // the first line counts, as in libpq
			found[line.Username] = line.Password
		}
	}
	return found, nil
}

func appendTo(path, text string) error {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("service passwords: %w", err)
	}
	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("service passwords: %w", err)
	}
	return nil
}
