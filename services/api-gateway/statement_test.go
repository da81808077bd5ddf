package apigateway_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// customers has three identities that each earn 1, 10 and 100 in the layers 10 to 17, of which 15 is the last final.
// a.key goes from acme to bolt during layer 12, b.key has always been acme's, and c.key has no customer.
func customers(t *testing.T) *visitor {
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	network := v.Seed.Network()
	require.EqualValues(t, 5, network.LayersPerEpoch)
	v.write(t, "state", `INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward)
		SELECT sha256(name::bytea), layer, decode(repeat('00', 24), 'hex'), amount, 1
		FROM (VALUES ('a.key', 1), ('b.key', 10), ('c.key', 100)) AS i (name, amount),
			generate_series(10, 17) AS layer`)
	v.write(t, "activation", fmt.Sprintf(`
		INSERT INTO steps (node_id, name, step)
		SELECT sha256(name::bytea), name, 'stopped' FROM unnest('{a.key,b.key,c.key}'::text[]) AS name;
		INSERT INTO tag_changes (node_id, key, value, changed) VALUES
			(sha256('a.key'), 'customer', 'acme', 1), (sha256('a.key'), 'customer', 'bolt', %d),
			(sha256('b.key'), 'customer', 'acme', 1), (sha256('b.key'), 'epoch', 'x', 1),
			(sha256('c.key'), 'rack', '7', 1)`, network.Clock().Start(wire.LayerID(12)).UnixMicro()+1))
	return v
}

// statement returns a line for each row.
func (v *visitor) statement(r *pb.ExportStatementRequest) (lines []string, _ error) {
	stream, err := pb.NewNodeServiceClient(v.conn).ExportStatement(v.t.Context(), r)
	require.NoError(v.t, err)
	for {
		part, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return lines, nil
		}
		if err != nil {
			return lines, err
		}
		for _, row := range part.Rows {
			lines = append(lines, fmt.Sprintf("%s %d-%d: %d from %d of %v",
				strings.Join(row.Groups, "/"), row.FromLayer, row.ToLayer, row.Amount, row.Rewards, row.Identities))
		}
	}
}

func TestStatement_GivesEachRewardToTheOwnerAtItsTime(t *testing.T) {
	t.Parallel()
	v := customers(t)
	for _, c := range []struct {
		by, identities string
		want           []string
	}{
		{"", "", []string{" 9-15: 666 from 18 of [a.key b.key c.key]"}},
		{"customer", "", []string{
			"acme 9-15: 63 from 9 of [a.key b.key]", "bolt 9-15: 3 from 3 of [a.key]", " 9-15: 600 from 6 of [c.key]",
		}},
		{"customer epoch", "customer=*", []string{
			"acme/2 10-14: 53 from 8 of [a.key b.key]", "bolt/2 10-14: 2 from 2 of [a.key]",
			"acme/3 15-15: 10 from 1 of [b.key]", "bolt/3 15-15: 1 from 1 of [a.key]",
		}},
		{"identity", "customer=acme c", []string{
			"a.key 9-15: 3 from 3 of [a.key]", "b.key 9-15: 60 from 6 of [b.key]", "c.key 9-15: 600 from 6 of [c.key]",
		}},
		{"tag:epoch", "[ab]", []string{"x 9-15: 60 from 6 of [b.key]", " 9-15: 6 from 6 of [a.key]"}},
		{"rack", "customer=", []string{"7 9-15: 600 from 6 of [c.key]"}},
	} {
		lines, err := v.statement(&pb.ExportStatementRequest{
			GroupBy: strings.Fields(c.by), Identities: strings.Fields(c.identities), FromLayer: 9,
		})
		require.NoError(t, err)
		require.Equal(t, c.want, lines, "%s of %s", c.by, c.identities)
	}

	v.write(t, "state", `UPDATE rewards SET coinbase = decode(repeat('00', 23) || '01', 'hex')
		WHERE node_id = sha256('b.key') AND layer > 13`)
	lines, err := v.statement(&pb.ExportStatementRequest{
		GroupBy: []string{"customer"}, Coinbase: address.Text(v.Seed.Network().HRP, wire.Address{23: 1}),
	})
	require.NoError(t, err)
	require.Equal(t, []string{"acme 0-15: 20 from 2 of [b.key]"}, lines)

	stream, err := pb.NewNodeServiceClient(v.conn).ExportRewards(t.Context(),
		&pb.ExportRewardsRequest{Identities: []string{"customer=bolt"}})
	require.NoError(t, err)
	page, err := stream.Recv()
	require.NoError(t, err)
	require.Len(t, page.Rewards, 3)
	require.EqualValues(t, 13, page.Rewards[0].Layer)

	for code, requests := range map[codes.Code][]*pb.ExportStatementRequest{
		codes.FailedPrecondition: {{ToLayer: new(uint32(16))}},
		codes.NotFound: {
			{Identities: []string{"customer=acne"}}, {Identities: []string{"d*"}},
			{Identities: []string{"custmer!=acme"}}, {GroupBy: []string{"custmer"}},
		},
		codes.InvalidArgument: {
			{GroupBy: []string{"a b"}}, {GroupBy: []string{"epoch", "epoch"}}, {GroupBy: strings.Fields("a b c d e")},
			{Identities: []string{"a b=c"}}, {GroupBy: []string{""}}, {Coinbase: "sm1"},
		},
	} {
		for _, request := range requests {
			lines, err := v.statement(request)
			require.Equal(t, code, status.Code(err), request)
			require.Empty(t, lines)
		}
	}
}

func TestListIdentities_TakesSelectors(t *testing.T) {
	t.Parallel()
	client := pb.NewNodeServiceClient(customers(t).conn)
	for want, request := range map[string]*pb.ListIdentitiesRequest{
		"a.key":       {Query: "customer=bolt"},
		"a.key b.key": {Query: "[ab].key"},
		"b.key c.key": {Identities: []string{"customer=acme", "rack=7", "rack=8"}},
		"c.key":       {Query: "customer=, rack!=", Identities: []string{"*"}},
		"":            {Query: "customer=Bolt"},
	} {
		list, err := client.ListIdentities(t.Context(), request)
		require.NoError(t, err)
		var names []string
		for _, identity := range list.Identities {
			names = append(names, identity.Name)
		}
		require.Equal(t, want, strings.Join(names, " "))
	}
	history, err := client.GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "customer=acme"})
	require.NoError(t, err)
	require.Equal(t, map[string]string{"customer": "acme", "epoch": "x"}, history.Identity.Tags)
	_, err = client.GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "customer=*"})
	require.ErrorContains(t, err, "matches 2 identities")
	_, err = client.GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "custmer!=acme"})
	require.ErrorContains(t, err, `a tag with the key "custmer"`)
}

func TestConsole_ShowsAndExportsAStatement(t *testing.T) {
	t.Parallel()
	v := customers(t)
	_, err := pb.NewNodeServiceClient(v.conn).GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "a"})
	require.NoError(t, err, "the console now has a snapshot with the identities")
	v.expect(303, "", "POST /login token="+operatorToken)
	v.expect(200, `id="total">0.000000666 SMH`, "GET /statement?by=customer")
	v.expect(200, "no tag", "GET /statement?by=customer,epoch&from=2&to=2")
	v.expect(200, "customer,from_layer,to_layer,rewards,amount_smh,subsidy_smh,identities\n"+
		"acme,10,14,8,0.000000053,0.000000008,a.key b.key\nbolt,10,14,2,0.000000002,0.000000002,a.key\n"+
		",10,14,5,0.0000005,0.000000005,c.key\n", "GET /statement.csv?by=customer&from=2&to=2")
	v.expect(409, "only the layers up to 15 are final", "GET /statement?to=3")
	v.expect(409, `<input name="to" value="3"`, "GET /statement?to=3") // the form stays, so that it can be corrected
	v.expect(400, `<input name="from" value="x"`, "GET /statement?from=x")
	v.expect(400, "cannot group by", "GET /statement?by=%3Cb%3E")
	v.expect(400, "an epoch up to 2", "GET /statement?from=3&to=2")
	v.expect(200, "customer=bolt</a>", "GET /identities?q=customer%3Dbolt")
	v.expect(200, `"customer=acme,epoch=x"`, "GET /identities.csv")
	v.expect(400, "expected KEY=VALUE", "POST /actions/tags identity=a&tags=acme")
}
