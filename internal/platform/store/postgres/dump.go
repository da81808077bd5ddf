package postgres

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// HasDatabase reports whether dir, which is a Config.Dir, has anything in the place of the database.
func HasDatabase(dir string) bool { return !absent(layoutOf(dir).data) }

// CheckDump reads a whole file. It fails unless that is a dump in the custom format, which a new server can restore.
func CheckDump(ctx context.Context, file string) error {
	const versionOfNewServers = 0
	return runRestore(ctx, versionOfNewServers, file, "--file", os.DevNull)
}

// RestoreDump replaces the objects of a database by those of a dump. The server of dir must run, and url must be one of
// its URLs. After an error, the database is unchanged.
func RestoreDump(ctx context.Context, dir, url, file string) error {
	major, err := layoutOf(dir).dataMajor()
	if err != nil {
		return err
	}
	return runRestore(ctx, major, file, "--clean", "--if-exists", "--single-transaction", "--dbname", url)
}

func runRestore(ctx context.Context, major int, file string, args ...string) error {
	bin, err := FindBinDir(ctx, major)
	if err != nil {
		return err
	}
	dump, err := os.Open(file)
	if err != nil {
		return err
	}
	defer dump.Close()
	cmd := exec.CommandContext(ctx, filepath.Join(bin, "pg_restore"), args...)
	cmd.Stdin = dump
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}
