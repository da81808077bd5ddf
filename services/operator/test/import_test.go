//go:build kubernetes

package test

import (
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const realNode = "../../../testdata/go-spacemesh"

// The resources of `smeshery identity pack` are all that a real directory of go-spacemesh needs.
func TestImport(t *testing.T) {
	w := newWorld(t)
	w.configureAs(realNode + "/config.json")
	w.startServices("activation", "keys", "--worker-listener", w.listener)
	w.awaitRows(1, "activation.members")
	w.startGateway("gateway")
	w.startOperator("300ms")
	w.startKubelet()
	w.create(kubernetesNode("m", 64, 0))

	dir, file := w.dir+"/old-d1", w.dir+"/farm.json"
	require.NoError(t, os.Mkdir(dir, 0o700))
	w.run("tar", "-x", "--no-same-owner", "-f", realNode+"/killed.tar.zst", "-C", dir)
	w.run(bin+"smeshery", "identity", "pack", dir, "--config", realNode+"/config.json", "--namespace", namespace,
		"--release", release, "--name", "old", "--kubernetes-node", "m", "--disk", "d1="+dir, "--out", file)
	raw, err := os.ReadFile(file)
	require.NoError(t, err)
	var objects unstructured.UnstructuredList
	require.NoError(t, objects.UnmarshalJSON(raw))
	var i *api.Identity
	for _, o := range objects.Items {
		require.NoError(t, w.Create(t.Context(), &o, client.FieldValidation("Strict")))
		switch o.GetKind() {
		case "PersistentVolumeClaim": // no controller binds it here
			w.patch(&o, `{"metadata": {"annotations": {"pv.kubernetes.io/bind-completed": "yes"}}}`)
		case "Identity":
			i = newIdentity(o.GetName())
		}
	}
	w.confirm(i)
	w.await(i, func() bool {
		return i.Status.Signing == "listening (imported)" && i.Status.Initialized == api.Complete
	})
	require.Equal(t, "old:old-d1", i.Status.Disk)
	w.awaitReason(newStoragePool("old"), api.Ready)
}

// configureAs writes the settings of the network in a file.
func (w *world) configureAs(path string) {
	w.configure(time.Now(), "")
	settings := make(map[string]json.RawMessage)
	for _, file := range []string{w.config, path} {
		raw, err := os.ReadFile(file)
		require.NoError(w.t, err)
		delete(settings, "smeshing") // its coinbase is of another network
		require.NoError(w.t, json.Unmarshal(raw, &settings))
	}
	w.file(networkFile, []byte(`{"genesis": `+string(settings["genesis"])+"}"))
	delete(settings, "genesis")
	raw, err := json.Marshal(settings)
	require.NoError(w.t, err)
	w.file("config.json", raw)
}
