//go:build kubernetes

package test

import (
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// Continuations for count, with an identity's ID and a value.
const (
	tagged   = "activation.tag_changes WHERE node_id = decode($1, 'hex') AND key || '=' || value LIKE $2"
	earnsFor = "activation.identity_options WHERE node_id = decode($1, 'hex') AND coinbase = $2"
)

func testCustomer(w *world) {
	set, other, given := newSet("shared", 2), newIdentity("shared-0"), newIdentity("shared-1")
	setCoinbase := func(a wire.Address) { w.patch(set, `{"spec": {"coinbase": %q}}`, address.Text("standalone", a)) }
	first, second, own := wire.Address{9: 11}, wire.Address{9: 12}, wire.Address{9: 13}
	set.Spec.Coinbase = address.Text("standalone", first)
	w.create(set)
	w.awaitReason(set, api.Ready)
	w.awaitReason(other, api.Ready)
	w.awaitReason(given, api.Ready)
	id := given.Status.ID

	w.patch(given, `{"metadata": {"labels": {"customer": "acme", "rack": "7"}}, "spec": {"coinbase": %q}}`,
		address.Text("standalone", own))
	w.awaitRows(2, tagged, id, "%")
	w.awaitRows(1, earnsFor, id, own[:])
	setCoinbase(second)
	w.awaitRows(1, earnsFor, other.Status.ID, second[:])
	w.patch(given, `{"metadata": {"labels": {"rack": null}}}`)
	w.awaitRows(1, tagged, id, "rack=")
	require.Equal(w.t, 1, w.count(earnsFor, id, own[:]))
	w.patch(given, `{"spec": {"coinbase": null}}`)
	w.awaitRows(1, earnsFor, id, second[:])

	// A resource that is created again has no labels, and gets them from the identity's records.
	w.patch(set, `{"spec": {"replicas": 1}}`)
	w.awaitGone(given)
	w.patch(set, `{"spec": {"replicas": 2}}`)
	w.awaitReason(set, "KeyTransferRequired")
	given = newIdentity("shared-1")
	w.confirm(given)
	w.await(given, func() bool { return given.Status.TagsAdopted })
	require.Equal(w.t, map[string]string{api.LabelSet: "shared", "customer": "acme"}, given.Labels)
	w.patch(given, `{"metadata": {"labels": {"customer": "bolt"}}}`)
	w.awaitRows(1, tagged, id, "customer=bolt")
	require.Equal(w.t, 4, w.count(tagged, id, "%"), "no tag was removed in between")
}
