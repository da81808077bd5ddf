package cli

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/term"
)

var errNoTerminal = errors.New("cannot ask for the password without a terminal; use --password-file")

// askHidden reads a line from the terminal without echo.
func askHidden(e *env, prompt string) (string, error) {
	fd := int(os.Stdin.Fd())
	if !term.IsTerminal(fd) {
		return "", errNoTerminal
	}
	fmt.Fprint(e.stderr, prompt)
	defer fmt.Fprintln(e.stderr)
	line, err := term.ReadPassword(fd)
	if err != nil {
		return "", errNoTerminal
	}
	return string(line), nil
}
