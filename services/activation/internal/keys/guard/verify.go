package guard

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// databasePlace returns where the database is, and where it was when it was verified last.
func (g *Guard) databasePlace(ctx context.Context, q store.Querier) (place, verifiedPlace string, err error) {
	if place, err = store.Place(ctx, q); err == nil {
		verifiedPlace, err = store.Query[string](ctx, q, statement("place")).One()
	}
	if err != nil || g.cfg.DatabaseDir == "" {
		return place, verifiedPlace, err
	}
	dir, err := journal.Place(g.cfg.DatabaseDir)
	return fmt.Sprintf("%s, %s, machine %s", place, dir, journal.Machine()), verifiedPlace, err
}

// verify merges all records, halts the identities of which neither copy is in its place, and then accepts both
// places. It runs before a process's first operation, and when a copy has been replaced.
func (g *Guard) verify(ctx context.Context) error {
	ids, err := g.recordedIdentities(ctx)
	if err != nil {
		return err
	}
	var database foundDatabase
	return g.transact(ctx, ids, operation{
		verifies: true,
		prepare: func(tx pgx.Tx) (err error) {
			database, err = g.adoptDatabase(ctx, tx)
			return err
		},
		decide: func(c *change) error {
			servers := g.currentServers(c, database)
			g.distrustOldRecords(c, database.inPlace, servers)
			if !c.journal.InPlace() || !g.hasVerified(c.incarnation) {
				// The process has just started, or a copy was replaced, so the latest votes may be missing in both
				// copies.
				g.refuseVotesUntilNow()
				g.verified.Store(new(c.incarnation))
			}
			c.journal.AdoptFor(g.serversToName(c, servers))
			return nil
		},
	})
}

// foundDatabase is the database as verify has found it.
type foundDatabase struct {
	// identity is its store.Identity.
	identity string
	inPlace  bool
}

// adoptDatabase accepts the current place of the database, and returns what it was before.
func (g *Guard) adoptDatabase(ctx context.Context, tx pgx.Tx) (found foundDatabase, err error) {
	place, verifiedPlace, err := g.databasePlace(ctx, tx)
	if err != nil {
		return found, err
	}
	found.inPlace = place == verifiedPlace
	found.identity, err = store.Identity(ctx, tx)
	if err != nil || found.inPlace {
		return found, err
	}
	return found, store.Exec(ctx, tx, statement("store_place"), place)
}

// currentServers returns the servers of this process. A command has no bus, and keeps the one in the journal.
func (g *Guard) currentServers(c *change, database foundDatabase) journal.Servers {
	servers := c.journal.Servers()
	servers.Database = database.identity
	if g.cfg.Bus != "" {
		servers.Bus = wire.Sum([]byte(g.cfg.Bus)).String() // an address may contain a password
	}
	return servers
}

// serversToName returns the servers that the journal names from now on. A command cannot tell whether the bus has
// changed with the database. So it leaves that comparison to the next start of the replica.
func (g *Guard) serversToName(c *change, current journal.Servers) journal.Servers {
	isCommand := g.cfg.replicated() && g.cfg.Bus == ""
	named := c.journal.Servers()
	belongsToReplica := c.journal.InPlace() && named.Bus != ""
	if isCommand && belongsToReplica {
		return named
	}
	return current
}

// distrustOldRecords changes the state of the identities whose records may lack a signature.
func (g *Guard) distrustOldRecords(c *change, databaseInPlace bool, current journal.Servers) {
	replicated := g.cfg.replicated()
	named := c.journal.Servers()
	hasOtherDatabase := replicated && named.Database != "" && named.Database != current.Database
	hasOtherBus := named.Bus != "" && named.Bus != current.Bus
	// The replicas that still use both old servers cannot notice this one, so it is a copy of their node.
	hasLeftReplicas := hasOtherDatabase && hasOtherBus
	// The volume of a replica may move between machines.
	onItsVolume := c.journal.InPlace() && (replicated || c.journal.OnThisMachine())
	fileInPlace := onItsVolume && !hasLeftReplicas
	for i := range c.entries {
		e := &c.entries[i]
		// A command has accepted the place of the new database, but could not see that the bus is new too.
		acceptedBlindly := hasLeftReplicas && e.record.Reason == signing.DatabaseMoved
		if acceptedBlindly || !e.hasTrustedCopy(databaseInPlace, fileInPlace, replicated) {
			e.distrust(c.now)
		}
	}
	if hasOtherDatabase {
		c.listenAfterMove()
	}
}

// listenAfterMove has the active identities listen. Other replicas may have gone on signing with the old database, and
// neither this journal nor this database would know.
func (c *change) listenAfterMove() {
	for i := range c.entries {
		if record := &c.entries[i].record; record.State() == signing.Active {
			record.Enter(signing.DatabaseMoved, c.now)
		}
	}
}

// incarnation returns a text that changes whenever Postgres may have lost rows that only another replica's journal
// has. That includes a restart, since a snapshot of its disk leaves no other trace.
func (g *Guard) incarnation(ctx context.Context, q store.Querier) (string, error) {
	if !g.cfg.replicated() {
		return "", nil
	}
	return store.Incarnation(ctx, q)
}

// hasVerified reports whether verify has run with an incarnation of Postgres.
func (g *Guard) hasVerified(incarnation string) bool {
	verified := g.verified.Load()
	return verified != nil && *verified == incarnation
}

// recordedIdentities returns the identities with a record in either copy.
func (g *Guard) recordedIdentities(ctx context.Context) ([]wire.NodeID, error) {
	rows, err := g.summaries(ctx)
	if err != nil {
		return nil, err
	}
	ids := slicesx.Map(rows, func(s *summary) wire.NodeID { return s.id })
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		ids = slices.AppendSeq(ids, tx.Identities())
		return nil
	})
	return ids, err
}

// hasTrustedCopy reports whether a copy is in its place and not known to be old. Then the node is no copy of another
// node, and has all that the identity signed.
func (e *entry) hasTrustedCopy(databaseInPlace, fileInPlace, replicated bool) bool {
	var none signing.Record
	both := e.merged()
	// The file is written first. So a crash can leave the row behind it, but only another replica ahead of it.
	fileIsCurrent := replicated || both.SameMarks(&e.file)
	rowIsCurrent := !fileInPlace || both.SameMarks(&e.row)
	fileIsTrusted := fileInPlace && e.file != none && fileIsCurrent
	rowIsTrusted := databaseInPlace && e.row != none && rowIsCurrent
	return fileIsTrusted || rowIsTrusted
}

// distrust changes the state of an identity whose record may be old.
func (e *entry) distrust(now int64) {
	var none signing.Record
	switch r := &e.record; {
	case r.Reason == signing.Exported: // it may have returned and signed since
		r.Enter(signing.Superseded, now)
	case !r.State().Works(): // it is halted or retired already
	case e.row == none && r.SameMarks(&none): // no node has run with it
		r.Enter(signing.NoHistory, now)
	default:
		r.Enter(signing.Copied, now)
	}
}
