package hostos

import (
	"path/filepath"
	"strconv"
)

// LinkRate returns the speed of the fastest network card or bond, in bytes a second; 0 if that is not known. Virtual
// interfaces, such as those of containers, are left out, because they report invented speeds.
func LinkRate() uint64 { return kernel("/").linkRate() }

func (k kernel) linkRate() (fastest uint64) {
	const bytesPerMegabit = 1e6 / 8
	for _, sign := range []string{"device", "bonding"} {
		found, _ := filepath.Glob(k.path("sys/class/net/*", sign)) // the pattern is valid
		for _, path := range found {
			if megabits, err := strconv.ParseUint(attribute(filepath.Dir(path), "speed"), 10, 31); err == nil {
				fastest = max(fastest, megabits*bytesPerMegabit)
			}
		}
	}
	return fastest
}
