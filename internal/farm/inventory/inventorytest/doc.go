// Package inventorytest generates accidents and commands for a farm, follows all advice of the node, and checks the
// files: no good label is lost without a true confirmation, none is computed while a verified copy is reachable, and an
// identity with a good copy proves. After the last accident, following the advice must finish all work (liveness.go).
// The same sequences run on a model, and on real workers.
//
// A sequence is one random run, and embeds its World and its source of random numbers. A Folder is what a directory
// really contains, whatever the node believes. Rot is damage that leaves the times of files unchanged. A disk is known
// by its secret, so a clone has the same secret. s.run(tasks, files) lets the node do at most that many tasks and
// compute that many files; with zeros it only scans its disks.
package inventorytest
