// Package farmsim simulates the hardware of a storage server for the real postdata.Scheduler. Use it within
// testing/synctest, where a gap of a day takes a fraction of a second.
//
// A disk has a rate, which several readers share and lower by seeking. The cores are shared fairly among the threads
// that scan and those that hash. The hashes of each k2pow and the place of each proof in the data are drawn from their
// true distributions. No label is read and no hash is computed, so the results are only as good as the given rates.
//
// Its tests also empty a server over a link with the real farm.Place, and compare that with rsync and with the dry run.
// The same seeds give the same result.
package farmsim
