package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// configTemplate is the file from which initdb makes postgresql.conf.
const configTemplate = "postgresql.conf.sample"

var errNoTemplates = errors.New("initdb --show names no share_path")

// initialize creates an empty database cluster in data.new/, which never has the only copy of anything.
func (s *Server) initialize(ctx context.Context, bin string) error {
	if err := s.removeFresh(ctx); err != nil {
		return err
	}
	if err := s.runner.mkdir(s.layout.fresh); err != nil {
		return err
	}
	installed, err := s.findTemplates(ctx, bin)
	if err != nil {
		return err
	}
	defer os.RemoveAll(s.layout.templates)
	if err := s.prepareTemplates(installed); err != nil {
		return fmt.Errorf("templates for initdb: %w", err)
	}
	_, err = s.runInitdb(ctx, bin, func(in layout) []string {
		flags := []string{"-L", in.templates, "-A", "trust", "-E", "UTF8", "--locale=C", "--data-checksums"}
		if s.cfg.Settings["fsync"] == "off" {
			flags = append(flags, "--no-sync")
		}
		return flags
	})
	return err
}

// findTemplates returns the directory with the input files of initdb.
func (s *Server) findTemplates(ctx context.Context, bin string) (string, error) {
	out, err := s.runInitdb(ctx, bin, func(layout) []string { return []string{"--show"} })
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(out) {
		if dir, found := strings.CutPrefix(line, "share_path="); found {
			return strings.TrimSpace(dir), nil
		}
	}
	return "", errNoTemplates
}

// prepareTemplates links the input files of initdb, and turns huge pages off in them. The servers that initdb and
// pg_upgrade start do not get our defaults, and initdb has no flag for a setting before version 16.
func (s *Server) prepareTemplates(installed string) error {
	dir := s.layout.templates
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return err
	}
	files, err := os.ReadDir(installed)
	if err != nil {
		return err
	}
	for _, file := range files {
		if file.Name() == configTemplate {
			continue
		}
		if err := os.Symlink(filepath.Join(installed, file.Name()), filepath.Join(dir, file.Name())); err != nil {
			return err
		}
	}
	config, err := os.ReadFile(filepath.Join(installed, configTemplate))
	if err != nil {
		return err
	}
	path := filepath.Join(dir, configTemplate)
	if err := atomicfile.Create(path, append(config, "huge_pages = off\n"...), 0o644); err != nil {
		return err
	}
	return errors.Join(os.Chmod(path, 0o644), s.runner.mkdir(dir)) // the runner must read both, whatever the umask is
}

// runInitdb returns the output of initdb. flags gets the paths by which the runner reaches the directories.
func (s *Server) runInitdb(ctx context.Context, bin string, flags func(layout) []string) (string, error) {
	cmd, closer, err := s.command(s.layout.dir, func(dir string) []string {
		in := layoutOf(dir)
		return append([]string{filepath.Join(bin, "initdb"), "-D", in.fresh, "-U", superuser}, flags(in)...)
	})
	if err != nil {
		return "", err
	}
	defer func() { _ = closer.Close() }()
	ownGroup(cmd)
	out, err := runCommand(ctx, cmd)
	if err != nil {
		return "", fmt.Errorf("initdb: %w: %s", err, strings.TrimSpace(out))
	}
	return out, nil
}
