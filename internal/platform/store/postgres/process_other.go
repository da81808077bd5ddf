//go:build !linux

package postgres

import (
	"os/exec"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

func prepare(cmd *exec.Cmd, _ runner, _ bool) { cmd.Err = hostos.RequireLinux("an embedded Postgres") }

func serverProcesses(string) []int { return nil }

func ownGroup(*exec.Cmd) {}
