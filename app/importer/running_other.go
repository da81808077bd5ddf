//go:build !linux

package importer

import "github.com/smeshery/smeshery/internal/platform/hostos"

func lockedBy(string) (string, error) { return "", hostos.RequireLinux("finding a running node") }
