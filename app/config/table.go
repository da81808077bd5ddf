package config

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// Kind says whether and when a setting may change.
type Kind string

// The kinds of settings.
const (
	// Local settings are a node's own choice.
	Local Kind = "local"
	// Network settings should be the same on all nodes of a network, or match its PoETs. They do
	// not change the meaning of stored history.
	Network Kind = "network"
	// Scheduled settings describe upgrades of the protocol. Only their future part may change.
	Scheduled Kind = "scheduled"
	// Pinned settings identify the network, or would reinterpret stored history.
	Pinned Kind = "pinned"
	// Unused settings are accepted because go-spacemesh or an earlier release has them, and have no effect.
	Unused Kind = "unused"
)

// Setting is a row of settings.tsv.
type Setting struct {
	Path string
	// Flag is the name of the flag; empty if there is none.
	Flag string
	Kind Kind
	// Help is empty for an Unused setting.
	Help string
	// defaults has a JSON value for each of the columns; "=" is the value of the first one.
	defaults []string
}

// columns are the networks of the table. "default" is the base of the others, not a network.
var columns = []string{"default", "mainnet", "testnet", "fastnet", "standalone"}

// Default returns the default in a network as JSON, in which $HOME, $CPU and the like stand for
// properties of the machine. It panics for an unknown network.
func (s Setting) Default(network string) string {
	if cell := s.defaults[slices.Index(columns, network)]; cell != "=" {
		return cell
	}
	return s.defaults[0]
}

// Variable returns the name of the environment variable. Names of the section "smeshery" omit it.
func (s Setting) Variable() string {
	return "SMESHERY_" + strings.ToUpper(underscores.Replace(strings.TrimPrefix(s.Path, "smeshery.")))
}

var underscores = strings.NewReplacer(".", "_", "-", "_")

// Section returns the first part of the path.
func (s Setting) Section() string {
	name, _, _ := strings.Cut(s.Path, ".")
	return name
}

//go:embed settings.tsv
var tsv string

var table = sync.OnceValue(func() (rows []Setting) {
	for line := range strings.Lines(tsv) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		defaults := cells[3:][:len(columns)]
		help := cells[3:][len(columns):]
		rows = append(rows, Setting{cells[0], cells[1], Kind(cells[2]), strings.Join(help, ""), defaults})
	}
	return rows[1:]
})

// Table returns all settings.
func Table() []Setting { return slices.Clone(table()) }

var byPath = sync.OnceValue(func() map[string]Setting {
	all := make(map[string]Setting)
	for _, s := range table() {
		all[s.Path] = s
	}
	return all
})

// setting returns the row of a path. It panics if there is none.
func setting(path string) Setting {
	s, ok := byPath()[path]
	if !ok {
		panic("unknown setting " + path)
	}
	return s
}
