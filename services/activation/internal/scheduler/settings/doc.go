// Package settings stores what operators set over the API: the coinbase, whether
// identities smesh, options for PoST data. Settings outlive restarts, and apply to all
// processes that share the identities.
//
// The newest change wins. Each setting is stored with the value that the configuration
// had at that time; Expire clears it at a start with another configuration.
//
// Options of single identities go before both, and never expire. Package coinbases has a second copy of the
// coinbases.
package settings
