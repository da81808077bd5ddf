package hostos

import (
	"fmt"
	"os"
	"path/filepath"
)

// MaxSocketPath is the length of sun_path without the final zero.
const MaxSocketPath = 107

// AtSocket calls use with a path of a Unix socket that is short enough on Linux. It is valid only during the call.
func AtSocket[T any](path string, use func(path string) (T, error)) (none T, _ error) {
	if len(path) <= MaxSocketPath {
		return use(path)
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return none, err
	}
	defer dir.Close()
	return use(fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), filepath.Base(path)))
}
