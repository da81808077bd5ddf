package datadir

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/shell"
)

// checkOwner refuses root in the data directory of another user, who could not read the
// files that root writes.
func checkOwner(dir string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(filepath.Join(dir, NetworkFile)) // of a node that has run
	if err != nil {
		info, err = os.Stat(dir)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil // it is created
	}
	if err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	owner, ok := hostos.InodeOf(info)
	if !ok || owner.UID == 0 {
		return nil
	}
	name := "#" + strconv.Itoa(int(owner.UID))
	if u, err := user.LookupId(name[1:]); err == nil {
		name = cmp.Or(u.Username, name)
	}
	return fmt.Errorf("--data-dir %s belongs to user %s, and root would leave files there that they cannot read; "+
		"run this as that user: `sudo -u %s …`", dir, name, shell.Quote(name))
}

// unreadable adds a fix to errors about files that belong to another user.
func (p *preparation) unreadable(err error) error {
	var path *fs.PathError
	isDenied := errors.As(err, &path) && errors.Is(path, fs.ErrPermission)
	if isDenied && strings.HasPrefix(path.Path, p.Path) {
		return fmt.Errorf("%w; the node's user has to own its data directory: `sudo chown -R %d %s`",
			err, os.Geteuid(), shell.Path(p.Path))
	}
	return err
}
