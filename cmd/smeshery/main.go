// Command smeshery runs Spacemesh identities by the thousand; see docs/.
package main

import (
	"os"

	"github.com/smeshery/smeshery/app/cli"
)

func main() {
	os.Exit(cli.Main(cli.Arguments(os.Args[0], os.Args[1:]), os.Stdout, os.Stderr))
}
