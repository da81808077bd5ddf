package keyfile

import (
	"io/fs"
	"syscall"
	"time"
)

// changeTime returns when the content or the attributes of a file were changed last. No program can set that time.
func changeTime(info fs.FileInfo) time.Time {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return time.Unix(stat.Ctim.Unix())
	}
	return info.ModTime()
}
