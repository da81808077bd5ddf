// Package config reads the settings of a node: the settings of go-spacemesh, from its unmodified files
// and flags, and Smeshery's in the section "smeshery" (spec 09 §11).
//
//	cfg, rest, err := config.Resolve(config.Input{Environ: os.Environ(), Args: args})
//	params, err := cfg.Params()
//	cfg.Main.LayerDuration
//
// Settings has a field for each setting. Its row in settings.tsv has its flag, its Kind, its help
// and its one default in each network. Each source overrides those before it: the defaults, the file of --network, the
// file of --config, the environment, and flags.
//
// A path such as main.layer-duration names a setting, and a leaf is a path with its field. A preset is the defaults of
// a network. A checker collects a Problem for each invalid setting. Pinned settings can never change in a data
// directory, and scheduled settings only for layers that have not passed yet.
//
// Invariants:
//   - A file or a flag means what it means to go-spacemesh, or is refused. Resolve refuses what has two readings, and
//     Check a number that is read as another one.
//   - A resolved configuration is complete: services receive its values unchanged, and do not ask
//     whether one was set. So the values of Export resolve to the same configuration.
//   - The author of a network's file cannot reach a member's keys. The file of --network has only parameters of the
//     network, and a file of --config with a genesis has no sensitive setting.
//   - A setting has an effect, or Ignored reports it.
//   - Resume refuses what would reinterpret the history in a data directory, and nothing else.
//
// In a Config, set has the paths that the user has given, named is the name of the preset that the user has chosen, and
// preset has the defaults. A network is public if it has the genesis of its preset, and otherwise private. A schedule
// diverges if it gives a layer or an epoch that has passed another rule than the saved schedule does.
package config
