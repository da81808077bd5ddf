package forecast

import "time"

const (
	// Year is the period of a workload rating.
	Year = 365 * 24 * time.Hour
	// RatedYearlyReads is the workload rating of data center hard disks, in bytes.
	RatedYearlyReads = 550e12
)

// YearlyReads returns the bytes that a disk reads in a year, if it proves a number of units in each epoch.
func (m *Model) YearlyReads(units uint64, nonces uint32, epoch time.Duration) float64 {
	return m.unitBytes * float64(units) * m.Proof(nonces).Share * Year.Seconds() / epoch.Seconds()
}
