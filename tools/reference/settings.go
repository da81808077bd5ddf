package main

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/network"
)

func settings(p *page, _ fs.FS) error {
	var section string
	var unused []config.Setting
	for _, s := range config.Table() {
		if s.Kind == config.Unused {
			unused = append(unused, s)
			continue
		}
		if s.Section() != section {
			section = s.Section()
			p.paragraph("### %s", section)
			p.table("key", "flag", "kind", "default", "meaning")
		}
		p.row(code(s.Path), flags(s), string(s.Kind), defaults(s), prose(s.Help))
	}
	p.paragraph("## Settings with no effect\n\nThese settings are accepted so that go-spacemesh config files work " +
		"unchanged. `smeshery config check` and the startup log report any that are set.")
	p.table("key", "flag")
	for _, s := range unused {
		p.row(code(s.Path), flags(s))
	}
	return nil
}

func flags(s config.Setting) string {
	name, short, other := s.Names()
	all := []string{"`--" + name + "`", "`-" + short + "`", "`--" + other + "`"}
	return strings.Join(slices.DeleteFunc(all, func(f string) bool { return strings.Trim(f, "`-") == "" }), ", ")
}

// defaults returns the default of mainnet, and the defaults of the presets that have another.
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
