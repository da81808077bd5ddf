package logfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"gopkg.in/natefinch/lumberjack.v2"
)

// Sizes in MiB at which files are rotated.
const (
	// Node is for the log of a node.
	Node = 64
	// Output is for the output of a child process.
	Output = 16
)

// backups is the number of rotated files that are kept. Their names have the time of their rotation.
const backups = 3

// Open opens a log for appending, which is rotated when it reaches size MiB. Devices and pipes are not rotated.
func Open(path string, size int) (io.WriteCloser, error) {
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	if info, err := f.Stat(); err == nil && !info.Mode().IsRegular() {
		return f, nil
	}
	target, err := filepath.EvalSymlinks(path) // the file is renamed, not a link to it
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	return lossy{&lumberjack.Logger{Filename: target, MaxSize: size, MaxBackups: backups}}, nil
}

// lossy drops what cannot be written. After an error, such as a full disk, os/exec would close the pipe of a child
// process for good, which ends the child or its log.
type lossy struct{ io.WriteCloser }

// Write implements io.Writer.
func (l lossy) Write(p []byte) (int, error) {
	_, _ = l.WriteCloser.Write(p)
	return len(p), nil
}
