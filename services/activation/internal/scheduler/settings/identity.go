package settings

import (
	"context"
	"reflect"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SaveIdentity replaces the options of an identity, except its schedule. restart is set if the identity's worker waits
// for something that the options no longer request: a post-service, or new data of another size.
func SaveIdentity(
	ctx context.Context, db *store.DB, id wire.NodeID, keyFile string, options *contract.IdentityOptions,
) (restart bool, err error) {
	args := argumentsOf(options)
	delete(args, "schedule") // package schedules stores it
	args["node_id"] = id
	args["key_file"] = keyFile
	return store.Query[bool](ctx, db, statement("save_identity"), args).One()
}

// argumentsOf returns an argument for each option, with the option's name in protobuf. The arguments are strict, so a
// statement that forgets an option fails.
func argumentsOf(options *contract.IdentityOptions) pgx.StrictNamedArgs {
	args := make(pgx.StrictNamedArgs)
	for field, value := range reflect.ValueOf(*options).Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		args[name] = value.Interface()
	}
	return args
}

// WithUnits returns the identities whose options have units.
func WithUnits(ctx context.Context, db *store.DB) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, db, statement("with_units"))
}
