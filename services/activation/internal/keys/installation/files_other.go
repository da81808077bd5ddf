//go:build !linux

package installation

import "github.com/smeshery/smeshery/internal/platform/hostos"

// Copies of keys cannot be detected here, so every check fails, and nothing is signed.

const workingDir = -1

func placeOf(int, string) (string, error) { return "", hostos.RequireLinux("signing") }
func mayWrite(string) bool                { return false }
func (*claim) moveTo(int64)               {}
func (*claim) othersBeside(int64) bool    { return true }
