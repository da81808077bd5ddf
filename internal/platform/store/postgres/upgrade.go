package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Upgrade converts a copy of the database in dir to a newer major version, and replaces the database with it. The
// programs of both versions must be installed. It returns the new version, and the directory with the old database.
// The statement before runs first, so that it applies to both databases.
func Upgrade(ctx context.Context, dir, before string) (major int, old string, err error) {
	if absent(dir) {
		return 0, "", fmt.Errorf("%s: %w", dir, os.ErrNotExist)
	}
	s, err := open(Config{Dir: dir})
	if err != nil {
		return 0, "", err
	}
	defer s.Stop(ctx)
	if s.layout.dataElsewhere() {
		return 0, "", fmt.Errorf("%s is a link or a mount point, which an upgrade cannot replace; "+
			"link or mount %s instead", s.layout.data, s.layout.dir)
	}
	from, to, err := s.upgradePrograms(ctx)
	if err != nil {
		return 0, "", err
	}
	if err := s.convert(ctx, from, to, before); err != nil {
		ctx := context.WithoutCancel(ctx)
		err = errors.Join(err, stopOld(ctx, s.layout.data, s.log), s.removeFresh(ctx))
		return 0, "", fmt.Errorf("the database version is unchanged: %w", err)
	}
	if err = rename(s.layout.data, s.layout.old); err == nil {
		err = rename(s.layout.fresh, s.layout.data)
	}
	return programMajor(ctx, to), s.layout.old, err
}

// dataElsewhere reports whether data/ is a link or a mount point.
func (l layout) dataElsewhere() bool {
	_, noLink := os.Readlink(l.data)
	path, _ := filepath.EvalSymlinks(l.data) // dataMajor reports the error
	mounted := slices.ContainsFunc(hostos.MountsOf(path), func(m hostos.Mount) bool { return m.Point == path })
	return noLink == nil || mounted
}

// upgradePrograms returns the directories of the current version and of a newer one.
func (s *Server) upgradePrograms(ctx context.Context) (from, to string, err error) {
	major, err := s.layout.dataMajor()
	dirs := installed()
	newer := slices.IndexFunc(dirs, func(dir string) bool { return programMajor(ctx, dir) > major })
	switch {
	case err != nil:
		return "", "", err
	case major == 0:
		return "", "", fmt.Errorf("%s: %w", s.layout.data, os.ErrNotExist)
	case newer < 0:
		return "", "", fmt.Errorf("the data is from PostgreSQL %d, and no newer version is installed", major)
	case !absent(s.layout.old):
		return "", "", fmt.Errorf("%s has the database from before the last upgrade; move it away", s.layout.old)
	}
	from, err = FindBinDir(ctx, major)
	return from, dirs[newer], err
}

// convert fills data.new/.
func (s *Server) convert(ctx context.Context, from, to, before string) error {
	if err := s.resetCompression(); err != nil {
		return err
	}
	if err := s.runForStatement(ctx, before); err != nil { // pg_upgrade also requires a clean shutdown
		return err
	}
	if err := s.initialize(ctx, to); err != nil {
		return err
	}
	if err := s.runUpgrade(ctx, from, to); err != nil {
		return err
	}
	converted := *s
	converted.layout.data = s.layout.fresh
	return converted.runForStatement(ctx, "ANALYZE") // pg_upgrade omits the planner's statistics
}

// runForStatement runs the server for one statement.
func (s *Server) runForStatement(ctx context.Context, sql string) error {
	defer s.terminate(ctx)
	if err := s.start(ctx); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, s.URL(s.cfg.Database))
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, sql)
	return errors.Join(err, conn.Close(ctx))
}

func (s *Server) runUpgrade(ctx context.Context, from, to string) error {
	work, err := os.MkdirTemp(shortDir, shortPrefix) // for its sockets and scripts
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	if err := s.runner.mkdir(work); err != nil {
		return err
	}
	cmd, closer, err := s.command(s.layout.dir, func(dir string) []string {
		in := layoutOf(dir)
		return []string{
			filepath.Join(to, "pg_upgrade"), "-b", from, "-B", to, "-d", in.data, "-D", in.fresh, "-U", superuser,
		}
	})
	if err != nil {
		return err
	}
	defer func() { _ = closer.Close() }()
	cmd.Dir = work
	out, err := runCommand(ctx, cmd)
	if err == nil {
		return nil
	}
	// Its output refers to these files, which are removed with the copy.
	_ = filepath.WalkDir(filepath.Join(s.layout.fresh, "pg_upgrade_output.d"),
		func(path string, e os.DirEntry, err error) error {
			isMentionedFile := err == nil && e.Type().IsRegular() && strings.Contains(out, e.Name())
			if isMentionedFile {
				out += e.Name() + ": " + tail(path) + "\n"
			}
			return nil
		})
	return fmt.Errorf("pg_upgrade: %w: %s", err, strings.TrimSpace(out))
}
