// Package networkcmd has the command network create, which writes the files of a new network.
//
// With a checkpoint it restarts a network that has stopped. The flags become the options of package launch. On a
// terminal, an interview asks for the values that no flag has given.
package networkcmd
