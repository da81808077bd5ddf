//go:build !linux

package postdata

import "os"

func dropCache(*os.File, int64, int64) {}

func setDirect(*os.File, bool) {}
