//go:build !linux

package cpu

import "errors"

func pin(int) error { return errors.New("threads can be pinned only on Linux") }
