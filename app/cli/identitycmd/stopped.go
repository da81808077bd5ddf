package identitycmd

import (
	"cmp"
	"context"
	"fmt"
	"os/user"
	"strings"

	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation"
)

// changeStopped changes the tables of activation of a stopped node, between two entries in the audit. It is the only
// way in which a command opens a node's database, apart from migrate.
func (f *identityFlags) changeStopped(ctx context.Context, description string, do func(*store.DB) error) error {
	url, stop, err := database.ReachExisting(ctx, *f.database, *f.dir)
	if err != nil {
		return err
	}
	defer stop()
	db, err := openStopped(ctx, url, *f.database == "")
	if err != nil {
		return err
	}
	defer db.Close()
	id, err := activation.Audit(ctx, db, contract.AuditRequest{Actor: localActor(), Description: description})
	if err != nil {
		return err
	}
	result := contract.AuditRequest{ID: id}
	if err = do(db); err != nil {
		result.Error = fmt.Sprintf("%.1000s", err)
	}
	_, auditErr := activation.Audit(context.WithoutCancel(ctx), db, result)
	return cmp.Or(err, auditErr)
}

// openStopped connects as activation, if the schemas are the schemas of this release and no activation runs.
func openStopped(ctx context.Context, url string, private bool) (*store.DB, error) {
	if err := checkStopped(ctx, url, private); err != nil {
		return nil, err
	}
	return store.Open(ctx, store.Config{URL: url, Schema: activation.Schema().Name, MaxConns: 2, AllowSuperuser: true})
}

// checkStopped fails if the schemas do not fit this release, or if activation runs on the database. It uses the
// credentials of url, because the roles of services do not exist before the first migration.
func checkStopped(ctx context.Context, url string, private bool) error {
	conn, err := store.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(context.WithoutCancel(ctx)) }()
	if err := store.CheckAll(ctx, conn, node.Schemas()...); err != nil || private {
		return err // a private Postgres was not running, whatever leases a killed node has left
	}
	replicas, err := read.Replicas(ctx, conn)
	if len(replicas) > 0 {
		return fmt.Errorf(
			"activation is running on this database (%s); stop the node first, or wait for its leases to expire",
			strings.Join(replicas, ", "))
	}
	return err
}

func localActor() string {
	name := "operator"
	if u, err := user.Current(); err == nil {
		name = u.Username
	}
	return name + " (command, node stopped)"
}
