package postcmd

import (
	"math"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
)

// fileFlags select a part of the label files.
type fileFlags struct {
	from *uint64
	to   *int64
}

func newFileFlags(set *pflag.FlagSet, verb string) fileFlags {
	return fileFlags{
		from: set.Uint64("from-file", 0, "first `file` to "+verb),
		to:   set.Int64("to-file", -1, "last `file` to "+verb+"; -1 is the last file"),
	}
}

func (f fileFlags) all() bool { return *f.from == 0 && *f.to == -1 }

// bounds returns the first and the last file, which may lie beyond the data.
func (f fileFlags) bounds() ([2]uint64, error) {
	switch {
	case *f.to < -1:
		return [2]uint64{}, command.Usagef("--to-file: %d, expected a file number, or -1 for the last", *f.to)
	case *f.to == -1:
		return [2]uint64{*f.from, math.MaxUint64}, nil
	}
	return [2]uint64{*f.from, uint64(*f.to)}, nil
}
