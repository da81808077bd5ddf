// Package forecast is the arithmetic of proving in time (spec 02 §7, spec 04 §4): what a proof costs with a number of
// nonces, how long the disks and cores of a server need for a gap, which number of nonces is best, and how the
// identities of a disk are divided among PoET schedules. It also has the times of moves and checks, for dry runs.
//
// A nonce has K1 good labels on average, at random places, so their number in a share of the data has a Poisson
// distribution. A pass ends when the first nonce has K2. More nonces shorten the reading, and cost more k2pow and
// more scanning.
//
// The gap of a schedule is the time between two of its PoET rounds, in which its identities must prove. A proof solves
// a k2pow (a proof of work) for each group of 16 nonces, and then reads and scans the data in a pass. A load is an
// amount of work with its variance; a safe estimate adds three standard deviations. The margin of a gap is the time
// that is left after its proofs, and the gap fits unless that is negative. Schedules and identities are indices here.
//
// The package is pure: it has no I/O, clock or goroutine, and equal inputs give equal results.
//
// A proof's Share is the part of the data that it reads. An identity's slowness is its time for a byte, relative to the
// mean of its disk, and weighted bytes are bytes times slowness. The room of a schedule is the reading that it can take
// without making any gap too short. The reserve of a gap is the part in which no disk reads.
package forecast
