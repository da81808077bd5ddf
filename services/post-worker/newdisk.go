package postworker

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxDoubt leaves room for the advice that follows a doubt.
const maxDoubt = contract.MaxReason / 2

// maxCommand leaves room for the advice before a command.
const maxCommand = contract.MaxReason * 3 / 4

var errSystemDisk = errors.New("no disk is mounted there, so the data would fill the system disk; mount the disk, " +
	"or start the worker with --allow-system-disk")

// classifyWithoutSecret completes the scan of a directory without a secret. If it has data and cannot be written, it is
// used read-only under a surrogate secret. Otherwise it is not available, but it is blank if it may get a secret.
// foreign is set if files there belong to another user.
func (d *disk) classifyWithoutSecret(ctx context.Context, s *scan, foreign bool) {
	isConfirmed := d.beingAdded.Load()
	isUnconfirmed := s.doubt != "" && !isConfirmed
	isReadOnly := foreign || s.status.ReadOnly
	mustNotWrite := isReadOnly || isUnconfirmed
	writeHasFailed := d.secretWriteErr != nil
	mayBeNew := !mustNotWrite && (isConfirmed || !d.isUnmounted(ctx))
	wouldFillSystemDisk := mayBeNew && len(s.bestOf) == 0 && d.wouldFillSystemDisk(ctx)
	s.blank = mayBeNew && !wouldFillSystemDisk // after a failed write, each announcement tries again
	cannotGetSecret := mustNotWrite || writeHasFailed
	switch {
	case len(s.bestOf) > 0 && cannotGetSecret:
		s.secret = d.at.Surrogate()
		s.status.ReadOnly = true
		if isUnconfirmed && !isReadOnly {
			s.status.Warning = d.askForConfirmation(s)
		}
	case isUnconfirmed:
		s.status.Error = d.askForConfirmation(s)
	case isReadOnly:
		s.setError(d.notWritableError())
	case s.blank && writeHasFailed:
		s.setError(fmt.Errorf("%s cannot be written: %w", d.Path, d.secretWriteErr))
	case wouldFillSystemDisk:
		s.setError(fmt.Errorf("%s: %w", d.Path, errSystemDisk))
	case d.isDiscovered(): // this lasts only while identities wait for another disk there
		s.setError(errors.New(withCommand(d.Path+" has an empty filesystem; if findmnt shows the disk beneath it, "+
			"unmount it; to use it as a new disk for the identities that were there", d.command("replace"))))
	default:
		s.setError(errclass.New(errclass.NotMounted,
			withCommand(d.Path+": no disk is mounted; to use the directory as a new disk", d.command("add"))))
	}
}

// classifyMissing completes the scan of a directory that does not exist. It is blank if it may be created.
func (d *disk) classifyMissing(ctx context.Context, s *scan) {
	mayCreate := d.Create && !d.isUnmounted(ctx)
	if mayCreate && d.wouldFillSystemDisk(ctx) {
		s.setError(fmt.Errorf("%s: %w", d.Path, errSystemDisk))
		return
	}
	s.blank = mayCreate
	s.setError(errclass.New(errclass.NotFound, d.Path+": there is no such directory"))
}

// doubtAbout returns why a file system may have another purpose than PoST data; empty if nothing suggests that.
func (d *disk) doubtAbout(found *postdata.Candidates) string {
	switch {
	case !d.isDiscovered(): // the settings are its confirmation
		return ""
	case found.OtherFile != "":
		return "it contains files other than PoST data, such as " + found.OtherFile
	case found.Missed != nil:
		return "it may contain files other than PoST data: " + found.Missed.Error()
	case d.mounted.IsPartial() && !d.mayBeOnSystemDisk:
		return fmt.Sprintf("it is only the directory %s of %s, which may be the system disk",
			d.mounted.Root, d.mounted.Source)
	default:
		return ""
	}
}

func (d *disk) askForConfirmation(s *scan) string {
	return withCommand(s.doubt+"; to place new data there", d.command("add"))
}

// command returns a subcommand of "smeshery disk" for this disk.
func (d *disk) command(subcommand string) string {
	return shell.Command("smeshery", "disk", subcommand, d.nameInCommands())
}

// nameInCommands leaves out the node's own worker, unless the rest would be read as a flag or as WORKER:DISK.
func (d *disk) nameInCommands() string {
	if strings.HasPrefix(d.at.Disk, "-") || strings.Contains(d.at.Disk, ":") {
		return d.at.String()
	}
	return strings.TrimPrefix(d.at.String(), contract.SoleProcess+":")
}

// withCommand ends advice with a command, and fits into an announcement. It never truncates the command, because a
// part of a path names another directory.
func withCommand(advice, command string) string {
	end := `, run "` + command + `"`
	if len(end) > maxCommand {
		end = ", first mount it at a shorter path"
	}
	return truncate(advice, contract.MaxReason-len(end)) + end
}

func (d *disk) notWritableError() error {
	selinux := selinuxAdvice(os.DirFS("/"))
	if !d.isDiscovered() {
		return fmt.Errorf("%s has no PoST data, and user %d cannot write there: "+
			"the disk is not mounted, or lacks permissions%s", d.Path, os.Geteuid(), selinux)
	}
	chown := fmt.Sprintf("chown %d:%d %s", os.Geteuid(), os.Getegid(), shell.Path(d.Path))
	return errors.New(withCommand(fmt.Sprintf("user %d cannot write to %s%s; unless it is mounted read-only, "+
		"log in to its machine and, as root", os.Geteuid(), d.Path, selinux), chown))
}

// wouldFillSystemDisk reports whether an empty directory is on the disk of the system, and nobody has allowed that.
// For a missing directory its parent counts. If that is missing too, it is probably the mount point.
func (d *disk) wouldFillSystemDisk(ctx context.Context) bool {
	if d.mayBeOnSystemDisk {
		return false
	}
	onSystemDisk, err := diskwatch.Run(ctx, d.Path, d.timeout, func(context.Context) (bool, error) {
		defer diskwatch.Call(d.Path)()
		onSystemDisk, err := hostos.OnSystemDisk(d.Path)
		if errors.Is(err, fs.ErrNotExist) {
			return hostos.WouldBeOnSystemDisk(d.Path)
		}
		return onSystemDisk, err
	})
	return onSystemDisk || err != nil
}

// isSystemDisk reports whether labels would take the free space of the operating system or of the data directory, which
// may have the node's database. fileSystem is the disk's.
func (d *disk) isSystemDisk(fileSystem string) (bool, error) {
	if fileSystem == d.stateFileSystem {
		return true, nil
	}
	return hostos.OnSystemDisk(d.Path)
}

// writeSecret makes a blank directory a disk. The node may have taken long to reply since the scan.
func (d *disk) writeSecret(ctx context.Context) error {
	if d.hasLostMount() {
		return errDiskChanged
	}
	return d.withHangTimeout(ctx, func() error { return createSecret(d.Path) })
}

// hasForeignData reports whether another user owns the data of any identity on the disk.
func (d *disk) hasForeignData(ctx context.Context, s *scan) bool {
	for _, f := range s.all {
		if !wire.IsZero(f.node) && d.isForeign(ctx, f) {
			return true
		}
	}
	return false
}

// isForeign reports whether a directory is on this disk, and belongs to another user.
func (d *disk) isForeign(ctx context.Context, f *finding) bool {
	if !d.has(f.dir) {
		return false
	}
	_, err := diskwatch.Run(ctx, f.dir.String(), d.timeout, func(context.Context) (contract.None, error) {
		return contract.None{}, postdata.Changeable(f.dir)
	})
	return errors.Is(err, postdata.ErrForeign) || errors.Is(err, fs.ErrPermission)
}
