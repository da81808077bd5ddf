//go:build !linux

package journal

import "os"

// placeOf returns the empty place, which no file is in: copies cannot be detected here.
func placeOf(*os.File) (string, error) { return "", nil }
