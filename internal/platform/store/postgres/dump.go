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

// FindBinDirForDump returns the directory of the first installed programs that can read a whole file as a dump in the
// custom format. New servers may get an older version than the one that an upgrade has chosen, and that wrote the dump.
func FindBinDirForDump(ctx context.Context, file string) (string, error) {
	err := ErrNotInstalled
	for _, bin := range installed() {
		if err = runRestore(ctx, bin, file, "--file", os.DevNull); err == nil {
			return bin, nil
		}
	}
	return "", err
}

// RestoreDump replaces the objects of a database by those of a dump. The server of dir must run, and url must be one of
// its URLs. After an error, the database is unchanged.
func RestoreDump(ctx context.Context, dir, url, file string) error {
	major, err := layoutOf(dir).dataMajor()
	if err != nil {
		return err
	}
	bin, err := FindBinDir(ctx, major)
	if err != nil {
		return err
	}
	return runRestore(ctx, bin, file, "--clean", "--if-exists", "--single-transaction", "--dbname", url)
}

func runRestore(ctx context.Context, bin, file string, args ...string) error {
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
