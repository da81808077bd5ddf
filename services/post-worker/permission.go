package postworker

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
)

// withUser adds the worker's user to an error about permissions.
func withUser(err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return fmt.Errorf("%w; this worker runs as user %d%s", err, os.Geteuid(), selinuxAdvice(os.DirFS("/")))
}

// selinuxAdvice continues a text about permissions. It is empty unless SELinux confines the process to the files of
// containers, because Kubernetes does not relabel hostPath volumes.
func selinuxAdvice(root fs.FS) string {
	context, _ := fs.ReadFile(root, "proc/self/attr/current") // only Linux with a security module has it
	if !strings.Contains(string(context), ":container_t:") {
		return ""
	}
	return "; under SELinux, the disk needs the mount option context=system_u:object_r:container_file_t:s0"
}

// withOwner is withUser for an error within a directory. It also adds the owner and the mode of the file, or of the
// directory if that hides the file, or has refused to remove it.
func withOwner(dir postdata.Dir, err error) error {
	denied, hasPath := errors.AsType[*fs.PathError](err)
	if !hasPath || !errors.Is(err, fs.ErrPermission) {
		return withUser(err)
	}
	defer diskwatch.Call(dir.String())()
	name := filepath.Base(denied.Path)
	info, statErr := os.Lstat(filepath.Join(dir.String(), name))
	if statErr != nil || !strings.HasPrefix(denied.Op, "open") {
		name = "the directory"
		info, statErr = os.Stat(dir.String())
	}
	if statErr != nil {
		return withUser(err)
	}
	if inode, hasOwner := hostos.InodeOf(info); hasOwner {
		err = fmt.Errorf("%w; %s belongs to user %d and has mode %03o", err, name, inode.UID, info.Mode().Perm())
	}
	return withUser(err)
}
