package version

// WayForward is the advice for a database or a journal that another version has written, and that cannot be migrated.
const WayForward = `run "smeshery identity export" with that version, and import the identities into a new data ` +
	"directory with a new database (docs/operations/upgrading.md); to restart a demo from scratch, " +
	`move its data directory away, which is .build/run for "make run"`
