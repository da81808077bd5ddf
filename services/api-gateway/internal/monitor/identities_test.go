package monitor

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

func TestIdentityState_IsOneEnumFromTheTableToTheAPI(t *testing.T) {
	var inAPI []string
	for number, name := range pb.IdentityState_name {
		if number != 0 {
			inAPI = append(inAPI, name)
		}
	}

	inGo := []string{string(activation.StepChainBroken)}
	for _, step := range activation.States {
		inGo = append(inGo, string(step))
	}
	require.ElementsMatch(t, inAPI, inGo)

	inTable, err := store.Query[string](t.Context(), seed(t, network.Mainnet()).root, `
		SELECT quoted[1]
		FROM pg_constraint, regexp_matches(pg_get_constraintdef(oid), $$'(\w+)'$$, 'g') AS quoted
		WHERE conname = 'identity_state'`).All()
	require.NoError(t, err)
	require.ElementsMatch(t, inAPI, inTable)
}

// This test fails if an option is missing in the message of the API, in the message of the bus, or in the table.
func TestIdentityOptions_EachOneIsStoredAndShown(t *testing.T) {
	db := seed(t, network.Mainnet())
	id := wire.NodeID{1}
	coinbase := wire.Address{23: 1}
	requested := allOptions(t)
	requested.Coinbase = address.Text(db.network.HRP, coinbase)

	options := node.OptionsFromAPI(requested, &coinbase)
	db.exec(`INSERT INTO activation.identity_options
		SELECT * FROM jsonb_populate_record(NULL::activation.identity_options,
			$1::jsonb || jsonb_build_object('node_id', $2::bytea, 'key_file', 'a.key', 'coinbase', $3::bytea,
				'coinbase_changed', 1))`,
		options, id[:], coinbase[:])
	db.exec("INSERT INTO activation.identity_schedules (node_id, option) VALUES ($1, $2)", id[:], options.Schedule)

	stored, err := activation.OptionsOf(t.Context(), db.reader, id)
	require.NoError(t, err)
	require.Equal(t, options, stored)
	shown := db.monitorAt(mainnet.EpochStart(30)).farm.Identity(id).Options
	require.Equal(t, requested.String(), shown.String())
}

// allOptions returns options in which no field is zero.
func allOptions(t *testing.T) *pb.IdentityOptions {
	options := new(pb.IdentityOptions)
	for field, value := range reflect.ValueOf(options).Elem().Fields() {
		switch {
		case !field.IsExported():
		case value.CanUint():
			value.SetUint(uint64(field.Index[0]))
		case value.Kind() == reflect.String:
			value.SetString(strings.ToLower(field.Name))
		case value.Kind() == reflect.Bool:
			value.SetBool(true)
		default:
			t.Fatalf("add an example for the type of %s", field.Name)
		}
	}
	return options
}

// This test fails for a field that was added to the API, but not to the monitor.
func TestIdentity_EachFieldIsSet(t *testing.T) {
	f := withData()
	id := f.steps[0].Node
	late := twoPhases(schedule.Default)
	f.schedules = late.schedules
	f.scheduled = map[wire.NodeID]activation.IdentitySchedule{id: late.scheduled[wire.NodeID{1}]}
	f.tags = map[wire.NodeID]tags.Set{id: {"customer": "acme"}}
	f.steps[0].Since = f.now
	f.steps[0].Message = "the proof failed"
	f.details[0].Signing = signing.Imported
	f.details[0].Dir = "/data"
	f.details[0].DataError = "damaged"
	f.details[0].Checked = &f.now
	f.keyCopies.Replicas = 2
	f.datasets[0].Options.Units = 2
	f.change(2)
	f.earnings = &earnings{
		weights:       map[wire.NodeID]uint64{id: 1},
		lastRewards:   map[wire.NodeID]*pb.Reward{id: {}},
		eligibilities: map[wire.EpochID]epochEligibilities{0: {byIdentity: map[wire.NodeID]*pb.Eligibilities{id: {}}}},
		income:        income{byIdentity: map[wire.NodeID][]*pb.Income{id: {{}}}},
	}

	identity := newFarmView(f).Identity(id)
	for _, message := range []any{identity, identity.Storage, identity.Signing} {
		for field, value := range reflect.ValueOf(message).Elem().Fields() {
			require.False(t, field.IsExported() && value.IsZero(), "%T.%s is not set", message, field.Name)
		}
	}
}
