//go:build kubernetes

package test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

var coinbase = wire.Address{9: 1}

// Continuations for count, with an identity's ID.
const (
	held = `activation.lease JOIN activation.lease_holders USING (holder)
		WHERE name = 'identity/' || $1 AND released_at IS NULL AND expires_at > clock_timestamp()`
	loaded  = "activation.members WHERE position(decode($1, 'hex') IN identities) > 0"
	record  = "activation.signing_records WHERE node_id = decode($1, 'hex')"
	retired = record + " AND state = 'retired'"
	active  = record + " AND state = 'active'"
)

// audited is a continuation for count, with a pattern of the descriptions of the operator's actions.
const audited = `activation.audit WHERE event = 'action'
	AND detail::jsonb->>'actor' LIKE 'CN=kubernetes-operator %' AND detail::jsonb->>'description' LIKE $1`

// The node never syncs, so that its identities need no workers.
func TestIdentities(t *testing.T) {
	w := newWorld(t)
	w.configure(time.Now(), "")
	w.run(bin+"smeshery", "identity", "create", "--count=0", "--data-dir", w.dir+"/keys")
	a, b := w.startServices("activation", "keys", "--name=a"), w.startServices("activation", "keys", "--name=b")
	w.awaitRows(2, "activation.members")
	w.startGateway("gateway")
	leader := w.startOperator("300ms")
	w.create(newPool())
	for _, c := range []struct {
		name string
		test func(*world)
	}{
		{"Set", testSet}, {"BroughtKey", testBroughtKey}, {"Stray", testStray}, {"Mistakes", testMistakes},
		{"Upgrade", testUpgrade}, {"Customer", testCustomer}, {"RestoredLate", testRestoredLate},
		{"LostKeys", func(w *world) { testLostKeys(w, leader, a, b) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			own := *w
			own.t = t
			c.test(&own)
		})
	}
}

func testSet(w *world) {
	t, set, last := w.t, newSet("set", 3), newIdentity("set-2")
	set.Spec.Units = 16
	w.create(set)
	w.awaitReason(set, "Refused")
	w.patch(set, `{"spec": {"units": 2}}`)
	w.awaitReason(set, api.Ready)
	w.await(last, func() bool { return last.Status.Phase == "waiting_for_sync" })
	id := last.Status.ID
	w.awaitRows(2, loaded, id)
	require.Equal(t, "active", last.Status.Signing)

	w.patch(set, `{"spec": {"coinbase": %q, "units": 1, "placement": "rack"}}`, address.Text("standalone", coinbase))
	w.awaitRows(3, "activation.identity_options WHERE coinbase = $1 AND units = 1 AND placement = 'rack'", coinbase[:])
	// as the console does
	_, err := w.db.Exec(t.Context(), "UPDATE activation.identity_options SET coinbase = $1", (&wire.Address{9: 2})[:])
	require.NoError(t, err)
	w.awaitRows(3, "activation.identity_options WHERE coinbase = $1", coinbase[:])

	scale := func(n int) {
		require.NoError(t, w.SubResource("scale").Patch(t.Context(), newSet("set", 0),
			merge(`{"spec": {"replicas": %d}}`, n), client.WithSubResourceBody(new(autoscalingv1.Scale))))
	}
	scale(2)
	w.awaitGone(last)
	require.Equal(t, 1, w.count(retired, id))
	require.Contains(t, string(w.identitySecret(last.RecordsSecret()).Data[api.RecordsEntry]), id)
	for _, o := range []client.Object{w.identitySecret(last.KeySecret()), w.identitySecret(last.RecordsSecret())} {
		w.await(o, func() bool { return o.GetOwnerReferences() == nil && o.GetDeletionTimestamp() == nil })
	}
	w.awaitRows(0, held, id)

	scale(3)
	require.Contains(t, w.awaitReason(set, "KeyTransferRequired"), "set-2")
	require.Equal(t, 1, w.count(retired, id), "its key may have moved")
	w.confirm(last)
	w.await(last, func() bool { return last.Status.Signing == "listening (imported)" })
	w.awaitRows(1, held, id)
	for action, n := range map[string]int{"Import the key of": 2, "Set the options of": 2, "Retire": 1} {
		require.GreaterOrEqual(t, w.count(audited, action+" set-2.k8s.key%"), n, action)
	}

	w.create(newIdentity("set-3"))
	w.awaitReason(newIdentity("set-3"), api.Ready)
	scale(4)
	w.awaitReason(set, "NameInUse")
	w.patch(newIdentity("set-3"), `{"metadata": {"labels": {%q: "set"}}}`, api.LabelSet)
	w.awaitReason(set, api.Ready)
}

func testBroughtKey(w *world) {
	t, i, k := w.t, newIdentity("brought"), signing.NewKey([32]byte{1})
	i.Spec.ExistingKey = true
	w.create(i)
	w.awaitReason(i, "KeyMissing")
	secret := &corev1.Secret{ObjectMeta: inKeys(i.KeySecret())}
	w.create(secret)
	w.await(i, func() bool { return strings.Contains(i.Status.Conditions[0].Message, "no valid entry") })
	w.patch(secret, `{"stringData": {"key": "%s\n"}, "metadata": {"annotations": {%q: "another cluster"}}}`,
		keyfile.Format(k), api.MovedTo)
	w.awaitEvent(i.Name, "KeyTransferRequired")
	require.NoFileExists(t, w.dir+"/keys/identities/brought.k8s.key")
	require.Zero(t, w.count(audited, "%brought.k8s.key%"), "waiting for a confirmation changes nothing")
	w.confirm(i)
	require.Equal(t, k.NodeID().String(), i.Status.ID)
	w.await(i, func() bool { return i.Status.Signing == "listening (confirmed)" })

	twin := newIdentity("twin")
	w.create(&corev1.Secret{ObjectMeta: inKeys(twin.KeySecret()), Data: secret.Data})
	w.create(twin)
	require.Contains(t, w.awaitReason(twin, "Refused"), "brought.k8s.key")
	w.remove(twin)
	w.awaitGone(twin)
	require.Zero(t, w.count(retired, i.Status.ID))

	require.Equal(t, i.Name, w.identitySecret(secret.Name).Labels[api.LabelIdentity])
	w.remove(secret)
	w.awaitReason(i, "KeyMissing")
	w.remove(i)
	w.awaitGone(i)
	require.Equal(t, 1, w.count(retired, k.NodeID().String()), "also without its Secret")
	i = newIdentity(i.Name)
	w.create(i)
	require.Contains(t, w.awaitReason(i, "Refused"), k.NodeID().String(), "no new key for its name")
	w.awaitGone(secret)
}

// Database and keys are restored from before a deletion.
func testStray(w *world) {
	t, i := w.t, newIdentity("stray")
	w.create(i)
	w.awaitReason(i, api.Ready)
	id := i.Status.ID
	w.remove(i)
	w.awaitGone(i)
	records := w.identitySecret(i.RecordsSecret()).Data
	// The operator has read the retirement when it reports a step of a later identity.
	later := newIdentity("later")
	w.create(later)
	w.await(later, func() bool { return later.Status.Phase == "waiting_for_sync" })

	// The node has noticed the restore, or it has not.
	for _, restored := range []signing.Reason{signing.Copied, signing.Guarded} {
		_, err := w.db.Exec(t.Context(), `UPDATE activation.signing_records
			SET state = $2, reason = $3, since = since + 1
			WHERE node_id = decode($1, 'hex')`, id, string(restored.State()), restored.String())
		require.NoError(t, err)
		w.awaitRows(1, retired, id)
		require.Equal(t, records, w.identitySecret(i.RecordsSecret()).Data)
	}
}

func testMistakes(w *world) {
	t, i, large, foreign := w.t, newIdentity("wrong"), newIdentity("large"), newIdentity("foreign")
	i.Spec.Coinbase, large.Spec.Units, foreign.Spec.Release = address.Text("sm", coinbase), 3, "other"
	for _, o := range []client.Object{foreign, i, large} {
		w.create(o)
	}
	require.Equal(t, "3 units, expected 1 to 2", w.awaitReason(large, "Refused"))
	require.Contains(t, w.awaitReason(i, "InvalidSpec"), "standalone1")
	w.patch(i, `{"spec": {"coinbase": null, "schedule": "unknown"}}`)
	require.Contains(t, w.awaitReason(i, "InvalidSpec"), "unknown")
	w.patch(i, `{"spec": {"schedule": "auto"}}`)
	w.awaitReason(i, api.Ready)
	require.ErrorContains(t, w.Patch(t.Context(), i, merge(`{"spec": {"release": "other"}}`)), "cannot be changed")
	require.ErrorContains(t, w.Create(t.Context(), newStoragePool("empty")), "either directory or claims")
	pool := newStoragePool("wrong")
	pool.Spec.Directory = "/etc"
	w.create(kubernetesNode("wrong", 1, 0))
	w.create(pool)
	require.Contains(t, w.awaitReason(pool, "RequestFailed"), "operator.hostDirectories")
	require.ErrorContains(t, w.Patch(t.Context(), pool, merge(`{"spec": {"user": 0}}`)), "spec.user")
	require.ErrorContains(t, w.Patch(t.Context(), pool, merge(`{"spec": {"nodeSelector": null}}`)), "a nodeSelector")
	w.remove(pool)
	w.await(foreign, func() bool { return foreign.Finalizers == nil && foreign.Status.Phase == "" })

	for _, name := range []string{"farm", "gpu-nvidia", "gpu-amd", "gpu-intel"} {
		examples, err := os.ReadFile(chart + "/examples/" + name + ".yaml")
		require.NoError(t, err)
		for text := range strings.SplitSeq(string(examples), "---") {
			var o unstructured.Unstructured
			require.NoError(t, yaml.Unmarshal([]byte(text), &o))
			o.SetNamespace(namespace)
			require.NoError(t, w.Create(t.Context(), &o, client.DryRunAll, client.FieldValidation("Strict")))
		}
	}
}

// What the chart generates stays the same. This cluster has no kubelet, so the pods of hooks would never run.
func testUpgrade(w *world) {
	upgrade := func() map[string][]byte {
		w.run("helm", "upgrade", release, chart, "--kubeconfig", w.kubeconfig, "--namespace", namespace,
			"--reuse-values", "--no-hooks",
			"--set", "certificateSecret=tls,postServices.caSecret=tls,postServices.generateFor={node.example}")
		return w.secret("tls").Data
	}
	logins, certificates := w.secret(credentials).Data, upgrade()
	require.Equal(w.t, certificates, upgrade())
	require.Equal(w.t, logins, w.secret(credentials).Data)
}

// testLostKeys replaces the operator's leader, and the volume with the keys.
func testLostKeys(w *world, leader *process, activations ...*process) {
	stays, goes, early := newIdentity("stays"), newIdentity("goes"), newIdentity("early")
	w.startOperator("300ms")
	leader.stop()
	for _, i := range []*api.Identity{stays, goes, early} {
		w.create(i)
		w.awaitReason(i, api.Ready)
	}
	for _, p := range activations {
		p.stop()
	}
	w.awaitReason(newPool(), "NodeUnavailable")
	w.remove(goes)
	w.awaitReason(goes, "NodeUnavailable")

	// As in a new cluster, its resource has no status and its Secret is missing.
	secret := w.identitySecret(early.KeySecret())
	w.remove(secret)
	require.NoError(w.t, w.Status().Patch(w.t.Context(), early, merge(`{"status": {"id": null}}`)))

	w.startServices("activation", "empty")
	w.await(early, func() bool { // the deletion of the Secret may have been reported first, with the same reason
		c := meta.FindStatusCondition(early.Status.Conditions, api.Ready)
		return c.Reason == "KeyMissing" && strings.Contains(c.Message, "restore the Secret")
	})
	w.create(&corev1.Secret{ObjectMeta: inKeys(secret.Name), Data: secret.Data})
	w.awaitReason(early, api.Ready)
	w.awaitGone(goes)
	w.awaitRows(1, loaded, stays.Status.ID) // the database shows that it belongs here
	w.awaitRows(1, held, stays.Status.ID)
	require.Equal(w.t, 1, w.count(active, stays.Status.ID))
}
