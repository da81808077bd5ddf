package postgres

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// runner is the user of the server programs. The zero value is the user of this process.
type runner struct {
	dropsRoot bool // this process runs as root, and the programs as uid:gid
	uid, gid  uint32
}

// chooseRunner returns an unprivileged user if this process runs as root.
func chooseRunner(dataDir string) (runner, error) {
	if os.Geteuid() != 0 {
		return runner{}, nil
	}
	if st, err := os.Stat(dataDir); err == nil {
		if sys, ok := hostos.InodeOf(st); ok && sys.UID != 0 {
			return runner{dropsRoot: true, uid: sys.UID, gid: sys.GID}, nil
		}
	}
	names := []string{"postgres", "nobody"}
	for _, name := range names {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err1 := strconv.ParseUint(u.Uid, 10, 32)
		gid, err2 := strconv.ParseUint(u.Gid, 10, 32)
		if err := errors.Join(err1, err2); err != nil {
			return runner{}, fmt.Errorf("user %s: %w", name, err)
		}
		if uid == 0 {
			return runner{}, fmt.Errorf("user %s is root; PostgreSQL requires another user", name)
		}
		return runner{dropsRoot: true, uid: uint32(uid), gid: uint32(gid)}, nil
	}
	return runner{}, fmt.Errorf("PostgreSQL does not run as root; none of the users %v exists", names)
}

// mkdir creates a directory of the runner with mode 0700.
func (r runner) mkdir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(dir, 0o700); err != nil {
		return err
	}
	if r.dropsRoot {
		return os.Chown(dir, int(r.uid), int(r.gid))
	}
	return nil
}

// takeFromRoot gives the runner a directory that belongs to root, with all that is in it. That is how root restores a
// backup, and Postgres refuses such a directory.
func (r runner) takeFromRoot(dir *os.Root) error {
	info, err := dir.Stat(".")
	if err != nil || !r.dropsRoot {
		return err
	}
	if inode, ok := hostos.InodeOf(info); !ok || inode.UID != 0 {
		return nil
	}
	err = fs.WalkDir(dir.FS(), ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		return dir.Lchown(path, int(r.uid), int(r.gid))
	})
	if err != nil {
		return err
	}
	return dir.Lchown(".", int(r.uid), int(r.gid)) // last, so that the next start completes an interrupted change
}

// hasAccess reports whether the runner may enter dir and all directories above it, also behind symbolic links.
func (r runner) hasAccess(dir string) bool {
	if !r.dropsRoot {
		return true
	}
	target, err := filepath.EvalSymlinks(dir)
	if err != nil {
		return false
	}
	if target != dir && !r.hasAccess(target) {
		return false
	}
	for ; r.mayEnter(dir); dir = filepath.Dir(dir) {
		if dir == "/" {
			return true
		}
	}
	return false
}

// mayEnter reports whether the mode of one directory lets the runner enter it.
func (r runner) mayEnter(dir string) bool {
	const (
		ownerMayEnter  = 0o100
		groupMayEnter  = 0o010
		othersMayEnter = 0o001
	)
	info, err := os.Stat(dir)
	if err != nil {
		return false
	}
	inode, ok := hostos.InodeOf(info)
	switch {
	case !ok:
		return false
	case inode.UID == r.uid:
		return info.Mode()&ownerMayEnter != 0
	case inode.GID == r.gid:
		return info.Mode()&groupMayEnter != 0
	default:
		return info.Mode()&othersMayEnter != 0
	}
}
