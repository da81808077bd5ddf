// Package schedules stores which PoET schedule each identity has (docs/design/storage.md): the options of operators,
// and for identities with auto the division of their disks.
//
// All proofs of a schedule must be made in its gap, between the end of one round and the start of the next. So the
// divider spreads the identities of each device (a physical disk) over the schedules, with package forecast. The margin
// of a gap is the time that is left after its proofs. An identity is fixed if an operator has chosen its schedule.
//
// Each change is one transaction under one lock, in any replica: it reads all identities, decides without I/O, and
// writes the rows that differ. The holders of the identities find those rows with Store.ChangedAfter. No change touches
// a stored challenge.
//
// An identity's Option is the operator's choice, and Assigned the node's. stored is its row before the change, and
// state the row afterwards. Pending is the publish epoch of its challenge, or 0. It is ready if it can register. A
// device's pace is its effective read rate, and an identity's slowness is its time for a byte, relative to its disk.
package schedules
