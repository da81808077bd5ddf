package postgres

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
)

// HasDatabase reports whether dir, which is a Config.Dir, has anything in the place of the database.
func HasDatabase(dir string) bool { return !absent(layoutOf(dir).data) }

// RestoreDump replaces the objects of a database by those of a dump in the custom format of pg_dump. The server of dir
// must run, and url must be one of its URLs. After an error, the database is unchanged.
func RestoreDump(ctx context.Context, dir, url string, dump io.Reader) error {
	major, err := layoutOf(dir).dataMajor()
	if err != nil {
		return err
	}
	bin, err := FindBinDir(ctx, major)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(bin, "pg_restore"),
		"--clean", "--if-exists", "--single-transaction", "--dbname", url)
	cmd.Stdin = dump
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}
