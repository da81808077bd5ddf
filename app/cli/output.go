package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"
)

var errOutput = errors.New("expected wide or json")

func jsonFlag(set *pflag.FlagSet) *bool { return set.Bool("json", false, "") }

// addOutputFlags gives --output to all commands that have --json.
func (e *env) addOutputFlags(c *cobra.Command) {
	for _, sub := range c.Commands() {
		e.addOutputFlags(sub)
	}
	asJSON := c.Flags().Lookup("json")
	if asJSON == nil {
		return
	}
	asJSON.Hidden = true
	c.Flags().FuncP("output", "o", "`format`: wide for all columns of tables, or json, which --json selects too",
		func(format string) error {
			if e.wide = format == "wide"; !e.wide && format != "json" {
				return errOutput
			}
			return asJSON.Value.Set(strconv.FormatBool(!e.wide))
		})
	complete(c, "output", []string{"wide", "json"})
}

// checkOutputPath refuses a format in a command whose -o names where to write private keys.
func checkOutputPath(path string) error {
	if path == "json" || path == "wide" {
		return usagef("-o %s: here -o is the path to write, not a format; use ./%[1]s for that name", path)
	}
	return nil
}

// object is one of JSON.
type object map[string]any

func printJSON(e *env, v any) error {
	raw, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(e.stdout, "%s\n", raw)
	return err
}

// width returns the columns that a table may have. It is 0, which is no limit, for a script that reads the output.
func (e *env) width() (columns int) {
	if f, ok := e.stdout.(*os.File); ok && !e.wide {
		columns, _, _ = term.GetSize(int(f.Fd())) // it fails for all but terminals
	}
	return max(0, columns)
}

// table collects lines whose cells are separated by tabs.
type table struct {
	strings.Builder
	env *env
}

func (e *env) table() *table { return &table{env: e} }

// Flush prints the lines.
func (t *table) Flush() error {
	_, err := io.WriteString(t.env.stdout, align(t.String(), t.env.width()))
	return err
}
