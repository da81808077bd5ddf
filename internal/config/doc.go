// Package config reads the settings of a node: those of go-spacemesh, from its
// unmodified files and flags, and Smeshery's in the section "smeshery" (spec 09 §11).
//
//	cfg, rest, err := nodeconfig.Resolve(nodeconfig.Input{Environ: os.Environ(), Args: args})
//	params, err := cfg.Params()
//	cfg.Main.LayerDuration
//
// Settings has all settings; settings.tsv has the flag of each and its default in each
// network. The file overrides a network's defaults, the environment overrides the file, and
// flags override the environment.
//
// Invariants:
//   - Resolve reads files and flags exactly as go-spacemesh does, with the same
//     libraries: the texts of errors are the same, and list flags append to an existing
//     list. Where a value is read as another one (negative numbers that wrap), Resolve adds
//     a Note and Check refuses it.
package config
