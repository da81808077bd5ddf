//go:build helm

package helm

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// keptKinds reports for each kind of object whether its loss can lose keys, labels or a database. A kind that is not
// here fails the tests, so that someone decides.
var keptKinds = map[string]bool{
	"Namespace": true, "Secret": true, "Certificate": true, "PersistentVolume": true, "PersistentVolumeClaim": true,
	"CustomResourceDefinition": true, "Cluster": true,

	"ObjectStore": false, "ScheduledBackup": false, "Backup": false, // the bucket keeps their files

	"Deployment": false, "StatefulSet": false, "Job": false, "Pod": false, "PodTemplate": false, "ConfigMap": false,
	"Service": false, "Ingress": false, "NetworkPolicy": false, "PodDisruptionBudget": false, "PriorityClass": false,
	"ServiceAccount": false, "Role": false, "RoleBinding": false, "ClusterRole": false, "ClusterRoleBinding": false,
	"ServiceMonitor": false, "Issuer": false, "IdentitySet": false, "StoragePool": false, "WorkerPool": false,
	"PodMonitor": false,
}

// mustBeKept decides by the kind, except for an admission policy and its binding. Those must be kept if the policy
// prevents deletions.
func mustBeKept(t *testing.T, m manifests, o object) bool {
	kind := o["kind"].(string)
	if strings.HasPrefix(kind, "ValidatingAdmissionPolicy") {
		policy := m["ValidatingAdmissionPolicy/"+o.at("metadata", "name").(string)]
		return strings.Contains(manifests{"": policy}.text(t), `"DELETE"`)
	}
	kept, known := keptKinds[kind]
	require.True(t, known, "add %s to keptKinds", kind)
	return kept
}

func isKept(o object) bool {
	for key, value := range keyfile.KeepAnnotations() {
		if o.at("metadata", "annotations", key) != value {
			return false
		}
	}
	return true
}

func checkKept(t *testing.T, m manifests) {
	for name, o := range m {
		require.Equal(t, mustBeKept(t, m, o), isKept(o), name)
		for _, claim := range o.list("spec", "volumeClaimTemplates") {
			require.True(t, isKept(claim), name)
			require.Nil(t, o.at("spec", "persistentVolumeClaimRetentionPolicy"), "%s: the default retains", name)
		}
	}
}

// readFiles returns the contents of the files that match a pattern, by their paths.
func readFiles(t *testing.T, pattern string) map[string][]byte {
	paths, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	contents := make(map[string][]byte)
	for _, path := range paths {
		contents[path], err = os.ReadFile(path)
		require.NoError(t, err)
	}
	return contents
}

var kindLine = regexp.MustCompile(`(?m)^kind: (\w+)$`)

func TestChart_MarksWhatMustBeKept(t *testing.T) {
	rendered := make(map[string]bool)
	cloudNativePG := everything["split"] + ",postgres.ownerSecret=db-superuser,postgres.url=postgres://db-rw/smeshery"
	for _, flags := range []string{everything["single"], everything["split"], cloudNativePG} {
		m := render(t, "smeshery", flags)
		checkKept(t, m)
		for _, o := range m {
			rendered[o["kind"].(string)] = true
		}
	}
	for path, text := range readFiles(t, "smeshery/templates/*") {
		for _, kind := range kindLine.FindAllSubmatch(text, -1) {
			require.True(t, rendered[string(kind[1])], "%s: add the values for its %s to everything", path, kind[1])
		}
		require.Equal(t, filepath.Base(path) == "_keep.tpl", strings.Contains(string(text), "resource-policy"), path)
	}
}

// An object that only other values render could still be missed, so each template of such a kind is read too.
func TestChart_TemplatesOfKeptKindsAskToBeKept(t *testing.T) {
	for path, text := range readFiles(t, "smeshery/templates/*") {
		var objects int
		for _, kind := range kindLine.FindAllSubmatch(text, -1) {
			if keptKinds[string(kind[1])] {
				objects++
			}
		}
		require.GreaterOrEqual(t, strings.Count(string(text), `"keep" true`), objects, path)
	}
}

// test/e2e/kind deletes a namespace with this policy.
func TestChart_RetainsKeysWithoutTheOperator(t *testing.T) {
	const policy = "ValidatingAdmissionPolicy/smeshery.default.n.retain"
	protected := func(flags string) any {
		selector := render(t, "smeshery", flags)[policy].list("spec", "matchConstraints", "namespaceSelector",
			"matchExpressions")
		if selector == nil {
			return nil
		}
		return selector[0]["values"]
	}
	for _, flags := range []string{"", installations["split"], "--set retainKeys=null"} {
		require.Contains(t, protected(flags), "default", flags)
	}
	require.Nil(t, protected("--set retainKeys=false"))
	require.Equal(t, []any{"default-n-workers", "default-n-keys"},
		protected(installations["operator"]+" --set retainKeys=false"))
}

func TestExamples_MarkWhatMustBeKept(t *testing.T) {
	for _, text := range readFiles(t, "smeshery/examples/*") {
		isNamedObject := kindLine.Match(text) && !strings.Contains(string(text), "generateName")
		if isNamedObject {
			checkKept(t, decode(t, text))
		}
	}
}

func TestExamples_RestoreTheSameClusterFromItsArchive(t *testing.T) {
	files := readFiles(t, "smeshery/examples/cloudnative-pg*.yaml")
	lost := decode(t, files["smeshery/examples/cloudnative-pg.yaml"])["Cluster/db"]["spec"].(object)
	restored := decode(t, files["smeshery/examples/cloudnative-pg-restore.yaml"])["Cluster/db"]["spec"].(object)
	archive := lost.list("plugins")[0]["parameters"]
	require.Equal(t, archive, restored.list("externalClusters")[0].at("plugin", "parameters"))
	require.NotEqual(t, archive, restored.list("plugins")[0]["parameters"], "a cluster needs an empty archive")
	delete(lost, "bootstrap")
	delete(lost, "plugins")
	require.Subset(t, restored, lost)
}
