// Package configcmd has the command config, which checks and prints the settings with which a node would start.
package configcmd
