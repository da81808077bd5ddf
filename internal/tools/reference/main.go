// Command reference writes the reference of all settings to the file in its argument.
package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/pkg/network"
)

//go:embed introduction.txt
var introduction string

func main() {
	if err := atomicfile.Replace(os.Args[1], reference(), 0o644); err != nil {
		fmt.Fprintln(os.Stderr, "reference:", err)
		os.Exit(1)
	}
}

func reference() []byte {
	out := bytes.NewBufferString(introduction)
	var section string
	var unused []config.Setting
	for _, s := range config.Table() {
		if s.Kind == config.Unused {
			unused = append(unused, s)
			continue
		}
		if s.Section() != section {
			section = s.Section()
			fmt.Fprintf(out, "\n### %s\n\n| key | flag | kind | default | meaning |\n|---|---|---|---|---|\n", section)
		}
		help := strings.ReplaceAll(s.Help, "*", `\*`)
		fmt.Fprintf(out, "| `%s` | %s | %s | %s | %s |\n", s.Path, flags(s), s.Kind, defaults(s), help)
	}
	out.WriteString("\n## Settings without effect\n\nThese settings are accepted so that files of go-spacemesh " +
		"work unchanged. `smeshery config check` and the log of a start report those that are set.\n\n" +
		"| key | flag |\n|---|---|\n")
	for _, s := range unused {
		fmt.Fprintf(out, "| `%s` | %s |\n", s.Path, flags(s))
	}
	return out.Bytes()
}

func flags(s config.Setting) string {
	name, short, other := s.Names()
	all := []string{"`--" + name + "`", "`-" + short + "`", "`--" + other + "`"}
	return strings.Join(slices.DeleteFunc(all, func(f string) bool { return strings.Trim(f, "`-") == "" }), ", ")
}

// defaults returns the default of mainnet, and those of the presets that have another.
func defaults(s config.Setting) string {
	mainnet := s.Default(network.MainnetName)
	out := value(mainnet)
	for _, name := range config.Presets() {
		if d := s.Default(name); d != mainnet {
			out += "<br>" + name + ": " + value(d)
		}
	}
	return out
}

func value(cell string) string {
	switch {
	case slices.Contains([]string{`""`, `[""]`, "null", "[]", "{}", `"0001-01-01T00:00:00Z"`}, cell):
		return "none"
	case len(cell) > 120:
		return "see `config print`"
	}
	return "`" + strings.Trim(cell, `"`) + "`"
}
