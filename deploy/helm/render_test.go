//go:build helm

package helm

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"
)

// installations are flags of helm, by name. test/e2e/kind has an API server validate the same files.
var installations = func() map[string]string {
	out := map[string]string{
		"standalone": "-f smeshery/examples/standalone.yaml",
		"datacenter": "-f smeshery/examples/datacenter.yaml",
		"split with options": "-f testdata/options.yaml --set " +
			"mode=split,operator.enabled=true,services.activation.accessMode=ReadWriteMany",
	}
	files, _ := filepath.Glob("testdata/*.yaml") // the pattern is valid
	for _, f := range files {
		out[strings.TrimSuffix(filepath.Base(f), ".yaml")] = "-f " + f
	}
	return out
}()

// everything has the flags for each mode with which the chart renders all its kinds of pods and objects.
var everything = func() map[string]string {
	flags := "-f testdata/network-services.yaml -f testdata/snapshot.yaml -f testdata/post-services.yaml --set " +
		"toolbox=true,serviceMonitor.enabled=true,api.ingress.host=api.example,webhook.secret=chat," +
		"console.host=console.example,console.tokenSecret=tokens,networkServices.bootstrap.checkpoint.enabled=true," +
		"config.recovery.recovery-layer=100000," +
		"config.recovery.recovery-uri=http://a.example/checkpoint.json#sha256=" + strings.Repeat("a", 64)
	return map[string]string{
		"single": flags + ",mode=single,stopped=true --api-versions cert-manager.io/v1",
		"split":  flags + ",operator.enabled=true",
	}
}()

// object is a manifest, or a part of one.
type object map[string]any

// at returns the value at a path of keys; nil if there is none.
func (o object) at(path ...string) (value any) {
	for _, key := range path {
		value = o[key]
		o, _ = value.(object)
	}
	return value
}

func (o object) list(path ...string) (out []object) {
	items, _ := o.at(path...).([]any)
	for _, item := range items {
		out = append(out, item.(object))
	}
	return out
}

// manifests has objects by kind and name, such as "Service/n-api".
type manifests map[string]object

func (m manifests) kind(kind string) (out []object) {
	for _, o := range m {
		if o["kind"] == kind {
			out = append(out, o)
		}
	}
	return out
}

// configMap returns the ConfigMap that the pods of a component mount.
func (m manifests) configMap(component string) object {
	for _, volume := range m.pods()[component].list("volumes") {
		if volume["name"] == "config" {
			return m["ConfigMap/"+volume.at("configMap", "name").(string)]
		}
	}
	return nil
}

// podTemplates returns the metadata and the specs of all pods, by component.
func (m manifests) podTemplates() map[string]object {
	out := make(map[string]object)
	for _, o := range m {
		if template, ok := cmp.Or(o.at("spec", "template"), o["template"]).(object); ok {
			o = template
		}
		if o.at("spec", "containers") != nil {
			name := o.at("metadata", "labels", component).(string)
			if o.at("metadata", "labels", "smeshery.io/keys") != nil {
				name += "-replica"
			}
			out[name] = o
		}
	}
	return out
}

// pods returns the specs of all pods, by component.
func (m manifests) pods() map[string]object {
	out := make(map[string]object)
	for name, template := range m.podTemplates() {
		out[name] = template["spec"].(object)
	}
	return out
}

// containers returns all containers of a pod's spec.
func (o object) containers() []object {
	return slices.Concat(o.list("initContainers"), o.list("containers"))
}

const component = "app.kubernetes.io/component"

// template returns the command that renders the release "n" of a chart.
func template(chart, flags string) *exec.Cmd {
	cmd := exec.Command("helm", strings.Fields("template n "+chart+" --kube-version 1.30.0 -f - "+flags)...)
	cmd.Stdin = strings.NewReader("{network: mainnet, coinbase: sm1qqqqqq80we5pmwztmqgpxu6xasapgn65r4xjczqxu39a2}")
	return cmd
}

func render(t *testing.T, chart, flags string) manifests {
	t.Helper()
	return renderWith(t, template(chart, flags))
}

// refusal returns the error of helm for flags that the chart must refuse.
func refusal(t *testing.T, flags string) string {
	t.Helper()
	out, err := template("smeshery", flags).CombinedOutput()
	require.Error(t, err, flags)
	return string(out)
}

func renderWith(t *testing.T, cmd *exec.Cmd) manifests {
	t.Helper()
	stderr := new(strings.Builder)
	cmd.Stderr = stderr
	raw, err := cmd.Output()
	require.NoError(t, err, stderr.String())
	return decode(t, raw)
}

func decode(t *testing.T, raw []byte) manifests {
	t.Helper()
	out := make(manifests)
	for d := yaml.NewDecoder(bytes.NewReader(raw)); ; {
		var o object
		err := d.Decode(&o)
		if errors.Is(err, io.EOF) {
			return out
		}
		require.NoError(t, err)
		if o == nil { // helm prints an empty document before each definition of a resource
			continue
		}
		name := o["kind"].(string) + "/" + o.at("metadata", "name").(string)
		require.Nil(t, out[name], "%s is rendered twice", name)
		out[name] = o
	}
}

// secretFiles returns the keys of Secrets that a pod has in /secrets, by the names of their files.
func secretFiles(pod object) map[string]string {
	out := make(map[string]string)
	for _, volume := range pod.list("volumes") {
		for _, source := range volume.list("projected", "sources") {
			for _, item := range source.list("secret", "items") {
				out[item["path"].(string)] = item["key"].(string)
			}
		}
	}
	return out
}
