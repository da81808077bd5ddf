// Package settings has the sections of a configuration that services receive as they are.
//
// A section is passed whole, to its service and from there to the parts that read it. So a new setting takes three
// files, and no code copies it: its row in app/config/settings.tsv, its field here, and the code that reads it.
//
// Package config decodes files, variables and flags into these types, and its table has the meaning and the one default
// of each field. A section here has only the settings that a service reads. Those that are accepted without effect
// stand beside it in package config.
package settings
