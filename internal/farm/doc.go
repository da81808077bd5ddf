// Package farm describes the disks of a node and the PoST data on them, and chooses the disk for new labels
// (docs/design/storage.md). Like the packages below it, it does no I/O and reads no clock.
//
// A Disk has a name, which moves with it, and a place, which is where a storage worker has it mounted (WORKER:DISK). A
// Copy is a directory with an identity's labels, and a Dataset is all copies of one identity with their tasks.
//
// Place gives each open initialization a disk. Activation stores the result, workers take only what is placed on their
// disks, and the status shows the stored rows. A dry run calls Place with the requests that an action would add.
//
// A placement is a plan, and may change until a worker starts the task. MayStart checks it once more at that moment.
package farm
