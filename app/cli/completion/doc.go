// Package completion lets shells complete the names of identities, disks, storage workers and PoET schedules.
//
// The usage of a command says what each argument is: IDENTITY, DISK, WORKER, PLACE or SCHEDULE. So a new command needs
// no code here. The names come from the node that the command line names so far. If that node does not reply at once,
// nothing is offered and nothing is printed. Only the identities of a stopped node are known, from its key files.
package completion
