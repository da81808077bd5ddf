// Package schedules stores which PoET schedule each identity has (ADR 0058): the options of operators, and for
// identities with auto the division of their disks.
//
// Each change is one transaction under one lock, in any replica: it reads all identities, decides without I/O, and
// writes the rows that differ. The holders of the identities find those rows with Store.ChangedAfter. No change touches
// a stored challenge.
package schedules
