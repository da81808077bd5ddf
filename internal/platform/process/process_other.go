//go:build !linux

package process

import (
	"os/exec"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

func killWithParent(cmd *exec.Cmd) { cmd.Err = hostos.RequireLinux("running nodes") }
