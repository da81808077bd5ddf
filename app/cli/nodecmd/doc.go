// Package nodecmd has the command node. Its queries show the state of a running node, and its actions change it.
package nodecmd
