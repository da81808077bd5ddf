//go:build !linux

package process

import (
	"os/exec"

	"github.com/smeshery/smeshery/pkg/platform"
)

func bind(cmd *exec.Cmd) { cmd.Err = platform.RequireLinux("running nodes") }
