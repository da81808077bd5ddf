package store

import (
	"bytes"
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"github.com/jackc/pgpassfile"
	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// lastPasswords has the password of the last successful login, by URL. It is for the whole process, because a service
// that restarts opens a new pool.
var lastPasswords sync.Map

func rememberPassword(cfg *pgx.ConnConfig) { lastPasswords.Store(cfg.ConnString(), cfg.Password) }

func lastPassword(url string) string {
	last, _ := lastPasswords.Load(url)
	password, _ := last.(string)
	return password
}

// choosePassword sets the password that the server accepts. A role has only one password, and the server and the files
// of all machines cannot change at the same moment. So there are several candidates during a rotation.
func choosePassword(ctx context.Context, cfg *pgx.ConnConfig, former string) error {
	if cfg.Password == "" { // pgx misses the lines of a file with a byte order mark
		cfg.Password = readPassfile(cfg).FindPassword(cfg.Host, strconv.Itoa(int(cfg.Port)), cfg.Database, cfg.User)
	}
	for _, next := range otherPasswords(cfg, former) {
		if err := tryLogin(ctx, cfg); !LoginRefused(err) {
			return err
		}
		cfg.Password = next
	}
	return nil
}

// otherPasswords returns the candidates after the password that pgx has found: the other lines of the password file
// for the same login, and then the former password.
func otherPasswords(cfg *pgx.ConnConfig, former string) []string {
	others := append(passwordsOfSameLogin(cfg), former)
	isUseless := func(password string) bool { return password == "" || password == cfg.Password }
	return slices.Compact(slices.DeleteFunc(others, isUseless))
}

// passwordsOfSameLogin returns the passwords of the lines that differ only in their password from the line that pgx has
// used. A password for another server is never sent to this one.
func passwordsOfSameLogin(cfg *pgx.ConnConfig) (passwords []string) {
	file := readPassfile(cfg)
	used := slices.IndexFunc(file.Entries, func(line *pgpassfile.Entry) bool {
		isForUser := line.Username == cfg.User || line.Username == "*"
		return isForUser && line.Password == cfg.Password
	})
	if used < 0 {
		return nil
	}
	for _, line := range file.Entries {
		login := *line
		login.Password = cfg.Password
		if login == *file.Entries[used] {
			passwords = append(passwords, line.Password)
		}
	}
	return passwords
}

// readPassfile returns no entries if the file is unreadable. As for pgx, it is optional.
func readPassfile(cfg *pgx.ConnConfig) *pgpassfile.Passfile {
	text, _ := textfile.Read(passfileOf(cfg.ConnString()), textfile.Small)
	file, err := pgpassfile.ParsePassfile(bytes.NewReader(text))
	if err != nil {
		return new(pgpassfile.Passfile)
	}
	return file
}

// passfileOf returns the path of the password file, which pgx does not reveal.
func passfileOf(conn string) string {
	home, _ := os.UserHomeDir() // without it, there is no such file
	return cmp.Or(parameter(conn, "passfile"), os.Getenv("PGPASSFILE"), filepath.Join(home, ".pgpass"))
}
