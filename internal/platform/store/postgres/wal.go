package postgres

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
)

// compressWAL selects zstd for the pages in the WAL, which takes less time and space than the default method. It is no
// argument of the server, because a server that was built without zstd would not start.
func compressWAL(ctx context.Context, conn *pgx.Conn) error {
	var method string
	var selected bool
	err := conn.QueryRow(ctx, statement("wal_compression")).Scan(&method, &selected)
	if err == nil && !selected {
		if _, err = conn.Exec(ctx, "ALTER SYSTEM SET wal_compression = "+method); err == nil {
			_, err = conn.Exec(ctx, statement("reload"))
		}
	}
	if err != nil {
		return fmt.Errorf("select compression of the WAL: %w", err)
	}
	return nil
}

// resetCompression undoes compressWAL until the next start. The old programs for an upgrade may be of another build.
func (s *Server) resetCompression() error {
	const name = "postgresql.auto.conf"
	data, err := os.OpenRoot(s.layout.data)
	if err != nil {
		return err
	}
	defer func() { _ = data.Close() }()
	raw, err := data.ReadFile(name)
	if err != nil {
		return err
	}
	return s.replace(name, strings.Replace(string(raw), "\nwal_compression = 'zstd'", "", 1))
}
