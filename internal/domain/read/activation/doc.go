// Package activation has the queries of other services on activation's tables: the feeds of
// ATXs and of malicious identities, ATXs by id, and what users see.
//
// Feeds are in the order of commits (docs/design/services.md): a follower that has read up to a sequence
// number misses no earlier row.
//
// Terms for PoST data:
//   - A disk has a name, which moves with it. A place is where a worker mounts it, as WORKER:DISK.
//   - A copy is a directory with an identity's data, and a Dataset is all its copies with their tasks.
//   - A Demand is the free space that an initialization needs. At is where the data is, with Reserved units, and
//     MovingTo is where it goes. A placement restricts it to a worker or a disk. A draining disk gives up its data.
//   - A system disk shares its free space with the operating system or a data directory. Any other is a data disk.
//   - A cost is what a proof has used of its disk and of the cores. A step is what an identity is doing.
//
// A cursor is the last row of a page of a list. It is cached for one version of the rows, so that the next page need
// not skip all earlier rows.
package activation
