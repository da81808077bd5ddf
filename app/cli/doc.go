// Package cli is the command line of smeshery. It joins the commands to one tree, prints their help pages with the
// examples of examples.txt, and accepts the command lines of go-spacemesh, postcli and post-service. A command is a
// noun and a verb. For "kubectl smeshery" it confines the tree to the commands that need only the API.
//
// Each group of commands has a package whose name ends with cmd. No group imports another. They share these packages:
//
//	command      arguments, exit codes and the layout of help texts
//	terminal     output, tables and questions
//	progress     the progress bar
//	nodeconfig   the settings of a node as flags, and which node a command means
//	nodeapi      calls to a running node
//	render       the replies of a node as text
//	database     the Postgres of a stopped node
//	hardware     the cores, GPUs and RandomX of this machine
//	liveview     the live views, and --watch
//	completion   the names of identities, disks and workers for shells
//	coins        the transactions of wallets
//
// Tests that run a whole command line are in this package, because each test program that links a node takes seconds.
package cli
