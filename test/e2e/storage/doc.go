// Package storage tests a whole node and its storage workers as an operator uses them, with real mounts. It needs root.
//
// Each scenario has a site of its own: machines, which are processes of storage-worker with one host name, and physical
// disks, which are mounted into the bays of these machines. It generates its details from the seed, and then follows
// all advice of the node: it prunes what the node offers to prune, and wipes each disk that "can be removed".
//
// The node's word does not decide whether labels were lost. At its end, a scenario stops its machines, undoes all
// mounts, and looks for the bytes of each label file on the physical disks.
//
// The tests run in a mount namespace of their own, where /mnt stands for the disk of the system.
package storage
