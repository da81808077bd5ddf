// Package hostos has the system calls that differ between Unix and Windows: locks, owners,
// devices and free space of files, and signals. It also reads the limits of memory.
//
// Nodes require Linux. On macOS and Windows the program runs its tools, post-services and
// post-workers; whatever else it would need fails there with ErrLinuxOnly.
package hostos
