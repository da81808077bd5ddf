// Package config has the configuration of activation, which its keys, its validator and its scheduler all read.
package config
