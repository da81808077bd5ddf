// Package installation detects that identities may be signing elsewhere: that a
// node's data directory or database is a copy, or was restored from a backup.
//
// The guard prevents equivocation within one database. It cannot know of signatures
// that another database recorded. So the database and each directory of keys keep a
// marker file of each other:
//
//	identities/installation.json  the database, this directory's id there, and how
//	                              many audit rows the database had
//	activation.installation       the database's id and server
//	activation.key_directories    each directory's machine, inode and birth time, and
//	                              those of the last files that were its marker file
//
// Check compares them every few seconds:
//
//	the database does not know the directory   keys were copied, or the database replaced
//	fewer audit rows than recorded                the database was restored, or failed over with a loss
//	another server or database                 a dump was restored
//	another machine, inode or birth time       the directory was copied or moved
//	no marker file, though the keys have signed here  the database was copied, and keys came from a safe
//	a file that the database does not know     both were restored together, or another copy of
//	                                           the database uses the same directory
//
// A move cannot be told from a copy whose original still runs. So a mismatch suspends
// signing until an operator states which it is ("smeshery identity quarantine").
//
// The marker file is replaced by a new file at each start, every minute and at the end. The
// database hears of the file before it gets its name, so that a crash leaves a file that
// is known, whichever it is. It knows the last ones, because processes that share a
// directory and a database replace each other's: an older marker file than the database does no
// harm, a newer one does.
//
// While a process signs, it also holds a lock on the directory, which only processes with
// the same running database share.
//
// Invariants:
//   - No lease of an identity is acquired before the first Check succeeded.
//   - A mismatch is never resolved by the program, whatever it restarts.
//   - A marker file is written only after the rows that it counts are durable.
//
// What it cannot see: a snapshot of a whole disk or machine that is set back, or that is
// started beside its original with the same machine id; and copies of a database whose
// keys are in read-only directories, which can hold no marker file.
package installation
