package kind

import (
	"archive/zip"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

// secrets returns the entries of the Secrets that flags of kubectl get select, by SECRET/ENTRY.
func (c Cluster) secrets(flags ...string) map[string]string {
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Data     map[string][]byte
		}
	}
	c.decode(c.kubectl(append([]string{"get", "secrets", "--output=json"}, flags...)...), &list)
	entries := make(map[string]string)
	for _, secret := range list.Items {
		for name, content := range secret.Data {
			entries[secret.Metadata.Name+"/"+name] = string(content)
		}
	}
	return entries
}

// credentials returns what the chart has generated and rotates.
func (f farm) credentials() map[string]string {
	entries := f.secrets("--field-selector=metadata.name=node-credentials")
	delete(entries, "node-credentials/versions")
	delete(entries, "node-credentials/pgpass") // only the chart's own Postgres has that password
	return entries
}

// requireNoSecret requires that a text has none of the node's credentials, and no key of an identity.
func (f farm) requireNoSecret(t *testing.T, text string) {
	t.Helper()
	for _, entries := range []map[string]string{f.credentials(), f.keys().secrets()} {
		require.NotEmpty(t, entries)
		for name, content := range entries {
			require.False(t, strings.Contains(text, strings.TrimSpace(content)), "it has %s", name)
		}
	}
}

// The usual roles of Kubernetes cover the farm's resources, and not the Secrets of its keys.
func (f farm) roles(t *testing.T) {
	for _, role := range []string{"view", "edit"} {
		f.apply(f.kubectl("create", "rolebinding", role, "--clusterrole="+role, "--user="+role,
			"--dry-run=client", "--output=json"))
		may := func(c Cluster, verb, resource string) bool {
			return c.succeeds(c.kubectlCommand("auth", "can-i", verb, resource, "--as="+role)...)
		}
		f.await(role+" may read the pools", func() bool { return may(f.Cluster, "list", "storagepools") })
		require.Equal(t, role == "edit", may(f.Cluster, "patch", "identitysets"))
		require.False(t, may(f.keys(), "get", "secrets"))
	}
}

func (f farm) supportBundle(t *testing.T) {
	path := filepath.Join(t.TempDir(), "bundle.zip")
	f.smeshery("node", "support-bundle", path)
	bundle, err := zip.OpenReader(path)
	require.NoError(t, err)
	defer bundle.Close()
	var names, contents strings.Builder
	for _, file := range bundle.File {
		content, err := fs.ReadFile(bundle, file.Name)
		require.NoError(t, err)
		fmt.Fprintln(&names, file.Name)
		contents.Write(content)
	}
	for _, part := range []string{"status.json", "kubernetes/", "activation", f.firstServer} {
		require.Contains(t, names.String(), part)
	}
	f.requireNoSecret(t, contents.String())
}

// loginOf returns the key and the certificate of a worker, as an intruder would find them.
func (f farm) loginOf(worker pod) string {
	const script = `find "$1" -ignore_readdir_race -name "$2" -exec cat {} +`
	return f.onServer(worker.Spec.NodeName, script, worker.volumes(), enrollment.CredentialsFile)
}

// asWorker makes a call with the login of a worker, at each replica of activation.
func (f farm) asWorker(t *testing.T, login string, call func(*workerport.Client) error) (results []error) {
	dir := filepath.Dir(f.write("farm/stolen/"+enrollment.CredentialsFile, login+"\n"))
	for _, replica := range f.replicas("activation") {
		f.forward(replica.Metadata.Name, 9097, func(address string) {
			client := workerport.NewClient(address, dir)
			defer client.Close()
			results = append(results, call(client))
		})
	}
	require.Len(t, results, 2)
	return results
}

func (f farm) logIn(t *testing.T, login string) []error {
	return f.asWorker(t, login, func(c *workerport.Client) error {
		_, err := c.Settings(t.Context())
		return err
	})
}

func (f farm) awaitRefusal(t *testing.T, login string) time.Duration {
	return f.await("the old login is refused", func() bool { return !slices.Contains(f.logIn(t, login), nil) })
}

// An intruder has all files of the storage pod on the second server, and its network.
func (f farm) compromisedPod(t *testing.T) {
	server := f.secondServer
	victim := f.storagePod(server)
	neighbour := processes(f.storagePod(f.firstServer))
	f.requireNoSecret(t, f.onServer(server, `find "$1" -type f -exec cat {} +`, victim.volumes()))
	f.requireNoSecret(t, fmt.Sprint(f.workers().secrets()))
	f.requireConfined(t, victim.Metadata.Name, "db-rw."+f.namespace+".svc:5432", "kubernetes.default.svc:443")
	stolen := f.loginOf(victim)
	require.Equal(t, []error{nil, nil}, f.logIn(t, stolen))

	f.smeshery("worker", "revoke", server, "--yes")
	took := f.awaitRefusal(t, stolen)
	f.workers().kubectl("delete", "pod", victim.Metadata.Name, "--ignore-not-found")
	f.awaitReason(storagePool, "Revoked")
	f.awaitRewards(on(f.firstServer))
	require.False(t, f.isUsable(server+":d1"), "a new pod has ended the revocation")

	f.smeshery("worker", "admit", server, "--yes")
	f.awaitReason(storagePool, "Ready")
	require.NotContains(t, f.logIn(t, stolen), nil, "the stolen login works again")
	require.Equal(t, neighbour, processes(f.storagePod(f.firstServer)))
	f.record("one compromised storage pod", "has no shared secret, reaches neither NATS nor Postgres, and is "+
		"locked out %v after one command, while the other server earns", took)
}

// All generated credentials and the workers' keys are replaced, and no process restarts.
func (f farm) rotation(t *testing.T) {
	began := time.Now()
	before := processes(f.lastingPods()...)
	old := f.credentials()
	worker := f.storagePod(f.firstServer)
	login := f.loginOf(worker)

	current := f.credentialVersion()
	next := current + 1
	f.setVersions(current, next)
	f.setVersions(next, current)
	f.setVersions(next)

	for name, content := range f.credentials() {
		require.True(t, old[name] != content, "%s is unchanged", name)
	}
	f.await("the worker has a new key", func() bool { return f.loginOf(worker) != login })
	f.awaitRefusal(t, login)
	f.awaitRewards()
	require.Equal(t, before, processes(f.lastingPods()...))
	f.record("a rotation of all credentials", "three upgrades in %v, without a restart", since(began))

	// Open connections outlive their credentials, so only new processes show that the new ones work.
	f.kubectl("delete", "pods", "-l", componentLabel+" in (api-gateway,operator)")
	f.awaitReady()
	reward := f.field("identity/farm-0", ".status.lastReward.layer")
	f.await("the new operator follows the new gateway", func() bool {
		return f.field("identity/farm-0", ".status.lastReward.layer") != reward
	})
}

// One upgrade replaces the same credentials, and restarts all but the workers.
func (f farm) rotationInOneStep(t *testing.T) {
	old := f.credentials()
	worker := f.storagePod(f.firstServer)
	login := f.loginOf(worker)

	began := time.Now()
	f.upgrade(fmt.Sprintf("--set-json=credentialVersions=[%d]", f.credentialVersion()+1), "--wait", "--wait-for-jobs")
	took := since(began)
	for name, content := range f.credentials() {
		require.True(t, old[name] != content, "%s is unchanged", name)
	}
	f.awaitReady()
	f.await("the worker has a new key", func() bool { return f.loginOf(worker) != login })
	f.awaitRefusal(t, login)
	f.awaitReason(storagePool, "Ready")
	f.awaitRewards()
	require.Equal(t, processes(worker), processes(f.storagePod(f.firstServer)))
	f.record("a rotation in one upgrade", "%v, with a restart of the services", took)
}

func (f farm) credentialVersion() int {
	var values struct{ CredentialVersions []int }
	f.decode(f.helm("get", "values", f.release, "--all", "--output=json"), &values)
	return values.CredentialVersions[0]
}

// setVersions is one step of a rotation. It ends when no pod has a file that the step has replaced.
func (f farm) setVersions(versions ...int) {
	old := f.credentials()
	f.upgrade("--set-json=credentialVersions="+f.encode(versions), "--wait", "--wait-for-jobs")
	var replaced []string
	current := slices.Collect(maps.Values(f.credentials()))
	for _, previous := range old {
		if !slices.Contains(current, previous) {
			replaced = append(replaced, fmt.Sprintf("%x", sha256.Sum256([]byte(previous))))
		}
	}
	// Otherwise the kubelet would take up to two minutes.
	f.kubectl("annotate", "pods", "-l", f.selector(), "--overwrite", "versions="+f.encode(versions))
	f.await("all pods have the new files", func() bool {
		return all(f.servers(), func(server string) bool {
			const script = `find /var/lib/kubelet/pods/*/volumes/*/secrets -type f -exec sha256sum {} +`
			hashes, err := f.try("docker", "exec", server, "sh", "-c", script)
			isPresent := func(hash string) bool { return strings.Contains(hashes, hash) }
			return err == nil && !slices.ContainsFunc(replaced, isPresent)
		})
	})
}
