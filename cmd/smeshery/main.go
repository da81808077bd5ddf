// Command smeshery runs Spacemesh identities by the thousand; see docs/.
package main

import (
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/cli"
)

func main() {
	args := os.Args[1:]
	if filepath.Base(os.Args[0]) == cli.PostServiceName { // as go-spacemesh starts it
		args = append([]string{cli.PostServiceName}, args...)
	}
	os.Exit(cli.Main(args, os.Stdout, os.Stderr))
}
