//go:build !linux

package movein

import "github.com/smeshery/smeshery/pkg/platform"

func lockedBy(string) (string, error) { return "", platform.RequireLinux("finding a running node") }
