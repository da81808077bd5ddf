// Package settings has the sections of a configuration that services receive as they are.
//
// Package config decodes files, variables and flags into these types, and its table has the meaning and the one default
// of each field. A section here has only the settings that a service reads. Those that are accepted without effect
// stand beside it in package config.
package settings
