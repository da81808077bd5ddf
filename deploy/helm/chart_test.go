//go:build helm

package helm

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestChart_Installations(t *testing.T) {
	for name, flags := range installations {
		t.Run(name, func(t *testing.T) {
			m := render(t, "smeshery", flags)
			checkSettings(t, m)
			checkPods(t, m)
			checkPorts(t, m)
			checkKept(t, m)
		})
	}
}

func TestChart_ContainersRunExistingCommands(t *testing.T) {
	lines := make(map[string][]any) // most pods have the same arguments
	for _, flags := range everything {
		for name, pod := range render(t, "smeshery", flags).pods() {
			for _, c := range pod.containers() {
				if runsSmeshery := name != "operator" && c["command"] == nil; runsSmeshery {
					lines[fmt.Sprint(c["args"])] = c["args"].([]any)
				}
			}
		}
	}
	require.NotEmpty(t, lines)
	for line, args := range lines {
		cmd := exec.Command(program)
		for _, arg := range append(args, "--help") {
			cmd.Args = append(cmd.Args, arg.(string))
		}
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s: %s", line, out)
		require.Contains(t, string(out), "Usage: smeshery "+cmd.Args[1], line)
	}
}

// checkSettings has the program validate each configuration, with the files that its pod has.
func checkSettings(t *testing.T, m manifests) {
	cert, key := certtest.New(t).Issue(t)
	require.NotEmpty(t, m.kind("ConfigMap"))
	for _, c := range m.kind("ConfigMap") {
		dir, name := t.TempDir(), c.at("metadata", "labels", component).(string)
		if name == "nats" { // its file is for nats-server
			continue
		}
		if name == "certifier" { // its file has another format; TestChart_RunsACreatedNetwork starts it
			continue
		}
		for file := range secretFiles(m.pods()[name]) {
			target := cert
			if file == "tls.key" {
				target = key
			}
			if strings.HasSuffix(file, "-url") {
				target = filepath.Join(t.TempDir(), file)
				require.NoError(t, os.WriteFile(target, []byte("https://example.org/hook"), 0o600))
			}
			require.NoError(t, os.Symlink(target, filepath.Join(dir, file)))
		}
		paths := strings.NewReplacer("/secrets", dir, "/data", dir, "/config", dir)
		for _, path := range mountConfig(t, c, dir, paths) {
			check := exec.Command(program, "config", "check", "--network", dir+"/network.json", "--config", path)
			out, err := check.CombinedOutput()
			require.NoError(t, err, "%s\n%s", c["data"], out)
		}
	}
}

// mountConfig writes the files of a ConfigMap with some replacements, and returns the paths of its configurations.
func mountConfig(t *testing.T, configMap object, dir string, replacer *strings.Replacer) (configs []string) {
	for name, text := range configMap["data"].(object) {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(replacer.Replace(text.(string))), 0o600))
		if filepath.Ext(name) == ".json" && name != "network.json" {
			configs = append(configs, path)
		}
	}
	return configs
}

func checkPods(t *testing.T, m manifests) {
	for name, pod := range m.pods() {
		require.Equal(t, name == "operator", pod["automountServiceAccountToken"], name)
		require.Equal(t, true, pod.at("securityContext", "runAsNonRoot"), name)
		yields := name == "gpu-workers" || name == "k2pow-workers"
		hasOwnClass := len(m.kind("PriorityClass")) > 0
		require.Equal(t, yields && hasOwnClass, pod["priorityClassName"] == nil, name)
		require.Equal(t, strings.HasSuffix(name, "-workers"), pod.at("securityContext", "fsGroup") == nil, name)
		for _, c := range pod.containers() {
			require.Equal(t, true, c.at("securityContext", "readOnlyRootFilesystem"), name)
			require.NotNil(t, c.at("resources", "requests", "memory"), name)
		}
		hasKeys := slices.ContainsFunc(pod.list("volumes"), func(v object) bool {
			return v["persistentVolumeClaim"] != nil
		})
		require.Equal(t, name == "activation" || name == "toolbox", hasKeys, name)
	}
}

// checkPorts requires that exactly the ports for clients are open to everybody, and the others to the release.
func checkPorts(t *testing.T, m manifests) {
	ports := func(list []object, key string) (out []any) {
		for _, p := range list {
			out = append(out, p[key])
		}
		return out
	}
	internal := ports(m["NetworkPolicy/n-internal"].list("spec", "ingress")[0].list("ports"), "port")
	for _, s := range m.kind("Service") {
		name := s.at("spec", "selector", component).(string)
		var public []any
		for _, rule := range m["NetworkPolicy/n-"+name].list("spec", "ingress") {
			public = append(public, ports(rule.list("ports"), "port")...)
		}
		for _, p := range s.list("spec", "ports") {
			require.Contains(t, ports(m.pods()[name].list("containers")[0].list("ports"), "containerPort"),
				p["port"], name)
			private := slices.Contains([]any{"metrics", "postgres", "nats"}, p["name"])
			require.Equal(t, private, slices.Contains(internal, p["port"]), p)
			require.Equal(t, !private, slices.Contains(public, p["port"]), p)
		}
	}
}

func TestChart_EachServiceHasOnlyItsCredentials(t *testing.T) {
	m := render(t, "smeshery", installations["split with options"])
	secret := m["Secret/n-credentials"]
	require.NotEqual(t, secret.at("data", "state.nk"),
		render(t, "smeshery", installations["split"])["Secret/n-credentials"].at("data", "state.nk"))
	for _, a := range contract.Accounts() {
		// The chart's PoETs have their own servers.
		if a.Service == contract.SupervisorAccount || a.Service == contract.PoetService {
			continue
		}
		expected := []string{a.Service + ".nk", "nats-ca.crt", "postgres-ca.crt", store.ReaderRole}
		if _, err := os.Stat("../../services/" + a.Service + "/internal/db/migrations"); err == nil {
			expected = append(expected, store.WriterRole(a.Service))
		}
		if a.Service == contract.ActivationService {
			expected = append(expected, "key-transfer")
		}
		var credentials []string
		for file, key := range secretFiles(m.pods()[a.Service]) {
			text, generated := secret.at("data", key).(string)
			if file == "pgpass" {
				raw, err := base64.StdEncoding.DecodeString(text)
				require.NoError(t, err)
				for line := range strings.Lines(string(raw)) {
					credentials = append(credentials, strings.Split(line, ":")[3])
				}
			} else if generated {
				credentials = append(credentials, key)
			}
		}
		require.ElementsMatch(t, expected, credentials)
	}
}

func TestChart_SignersShareNoVolume(t *testing.T) {
	m := render(t, "smeshery", installations["split"]+" --set services.activation.replicas=3")
	require.Equal(t, 1, m["Deployment/n-activation"].at("spec", "replicas"))
	others := m["StatefulSet/n-activation-replica"]
	require.Equal(t, 2, others.at("spec", "replicas"))
	require.Len(t, others.list("spec", "volumeClaimTemplates"), 1)
	pod := m.pods()["activation-replica"]
	require.Nil(t, pod.at("affinity", "podAffinity"))
	require.NotEmpty(t, pod.list("topologySpreadConstraints"))
	require.Contains(t, secretFiles(pod), "key-transfer")
	for _, c := range pod.list("initContainers") {
		require.NotEqual(t, "keys", c["name"], "only the first replica generates keys")
	}
	require.NotNil(t, m["PodDisruptionBudget/n-activation"])
}

func TestChart_OperatorReachesOnlyThePrivateAPI(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	operator, gateway := secretFiles(m.pods()["operator"]), secretFiles(m.pods()["api-gateway"])
	require.Equal(t, []string{"ca.crt", "key-transfer", "tls.crt", "tls.key"}, slices.Sorted(maps.Keys(operator)))
	require.NotContains(t, gateway, "key-transfer", "it could read keys")
	require.NoError(t, verify(t, m, operator, gateway["operators-ca.crt"], "", x509.ExtKeyUsageClientAuth))
	require.NoError(t, verify(t, m, gateway, operator["ca.crt"], "n-private-api", x509.ExtKeyUsageServerAuth))
	require.Subset(t, m.pods()["operator"].list("containers")[0]["args"],
		[]any{"--api=n-private-api.default.svc:9093", "--api-server-name=n-private-api"})
	require.Equal(t, 9093, m["Service/n-private-api"].list("spec", "ports")[0]["port"])

	clients := make(map[any]any)
	for _, rule := range m["NetworkPolicy/n-api-gateway"].list("spec", "ingress") {
		for _, from := range rule.list("from") {
			clients[rule.list("ports")[0]["port"]] = from.at("podSelector", "matchLabels", component)
		}
	}
	require.Equal(t, map[any]any{9093: "operator"}, clients)
}

func TestChart_OperatorReadsOnlyItsOwnSecrets(t *testing.T) {
	m := render(t, "smeshery", installations["operator"]+" --set certificateSecret=a,postServices.caSecret=b")
	var namespaces []any
	for _, role := range slices.Concat(m.kind("Role"), m.kind("ClusterRole")) {
		for _, rule := range role.list("rules") {
			if slices.Contains(rule["resources"].([]any), "secrets") {
				namespaces = append(namespaces, role.at("metadata", "namespace"))
			}
		}
	}
	require.ElementsMatch(t, []any{"default-n-keys", "default-n-workers"}, namespaces)
	require.Equal(t, map[string]string{
		"a/tls.crt": "tls.crt", "b/ca.crt": "ca.crt",
		"key-transfer": "key-transfer", "ca.crt": "api-ca.crt", "tls.crt": "operator.crt", "tls.key": "operator.key",
	}, secretFiles(m.pods()["operator"]))
}

// verify checks the generated certificate in the files of a pod against an entry of the generated Secret.
func verify(t *testing.T, m manifests, files map[string]string, ca, host string, usage x509.ExtKeyUsage) error {
	secret, roots := m["Secret/n-credentials"], x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(entry(t, secret, ca)))
	pair, err := tls.X509KeyPair(entry(t, secret, files["tls.crt"]), entry(t, secret, files["tls.key"]))
	require.NoError(t, err)
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host, KeyUsages: []x509.ExtKeyUsage{usage}})
	return err
}

// entry returns a file of a Secret.
func entry(t *testing.T, secret object, key string) []byte {
	raw, err := base64.StdEncoding.DecodeString(secret.at("data", key).(string))
	require.NoError(t, err)
	return raw
}

func TestChart_HostPort(t *testing.T) {
	for _, p := range render(t, "smeshery", "--set p2p.hostPort=7000").pods()["node"].list("containers")[0].list(
		"ports") {
		require.Equal(t, p["name"] == "p2p", p["hostPort"] == 7000, p)
	}
}

func TestChart_GeneratesCertificates(t *testing.T) {
	m := render(t, "smeshery",
		"--set certificateSecret=a,postServices.caSecret=a,postServices.generateFor={node.example,192.0.2.7}")
	file := func(name string) []byte { return entry(t, m["Secret/a"], name) }
	roots := x509.NewCertPool()
	require.True(t, roots.AppendCertsFromPEM(file("ca.crt")))
	verify := func(name, host string, usage x509.ExtKeyUsage) error {
		pair, err := tls.X509KeyPair(file(name+".crt"), file(name+".key"))
		require.NoError(t, err)
		_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host, KeyUsages: []x509.ExtKeyUsage{usage}})
		return err
	}
	require.NoError(t, verify("client", "", x509.ExtKeyUsageClientAuth))
	for _, host := range []string{"node.example", "192.0.2.7"} {
		require.NoError(t, verify("tls", host, x509.ExtKeyUsageServerAuth))
		require.Error(t, verify("client", host, x509.ExtKeyUsageServerAuth))
	}
}

func TestChart_UsesCertManager(t *testing.T) {
	m := render(t, "smeshery", installations["post-services"]+" --api-versions cert-manager.io/v1")
	require.Nil(t, m["Secret/post"])
	node := m["Certificate/n-post-node"]
	require.Equal(t, "post", node.at("spec", "secretName"))
	require.Equal(t, []any{"node.example"}, node.at("spec", "dnsNames"))
	require.Equal(t, []any{"192.0.2.7"}, node.at("spec", "ipAddresses"))
	for _, c := range []object{node, m["Certificate/n-post-client"]} {
		issuer := m["Issuer/"+c.at("spec", "issuerRef", "name").(string)]
		require.Equal(t, m["Certificate/n-post-authority"].at("spec", "secretName").(string),
			issuer.at("spec", "ca", "secretName"))
	}
}

func TestChart_Egress(t *testing.T) {
	for name, expected := range map[string][]any{
		"split": {53, 53}, "external-servers": {53, 53, 4222, 4223, 5432, 6432, 3000},
	} {
		var anywhere []any
		for _, rule := range render(t, "smeshery", installations[name])["NetworkPolicy/n-egress"].list("spec",
			"egress") {
			for _, p := range rule.list("ports") {
				if rule["to"] == nil {
					anywhere = append(anywhere, p["port"])
				}
			}
		}
		require.Equal(t, expected, anywhere, name)
	}
}

func TestChart_RefusesWrongValues(t *testing.T) {
	for values, expected := range map[string]string{
		"network=":                              "network is missing",
		"fullnameOverride=7up":                  "expected a letter",
		"mode=double":                           "split",
		"config.genesis.genesis-time=tomorrow":  "expected a time",
		"coinbase=":                             "smeshery wallet create",
		"network=testnet":                       "begins with stest1",
		"identites.count=2":                     "identites",
		"identities.count=-1":                   "count",
		"services.consensus.storage=1Gi":        "storage",
		"operator.enabled=true":                 "require mode: split",
		"single.replicas=2":                     "replicas",
		"postgres.url=postgres://db/a":          "require mode: split",
		"mode=split,nats.url=nats://a":          "nats.keySecret",
		"mode=split,nats.url=nats://me:pw@a":    "no user or password",
		"mode=split,nats.caSecret=ca":           "requires nats.url",
		"mode=split,p2p.advertise={/dns4/a}":    "1 addresses, expected 2",
		"mode=split,identities.count=1":         "no disk of its own",
		"snapshot.url=http://a.example/a.db":    "snapshot.sha256 is missing",
		"nats.server.replicas=6":                "replicas",
		"global.nodeSelector.a=b":               "set nodeSelector",
		"privateAPI.caSecret=a":                 "certificateSecret is missing",
		"config.main.data-folder=/tmp":          "config.main.data-folder is set by the chart",
		"config.api.grpc-private-listener=:123": "config.api.grpc-private-listener is set by the chart",

		`podLabels.app\.kubernetes\.io/name=a`:                "app.kubernetes.io/name",
		"api.ingress.host=a,api.grpcIngress.host=a":           "two Ingresses",
		"api.service.loadBalancerSourceRanges={192.0.2.0/24}": "requires the type LoadBalancer",

		"networkServices.certifier.enabled=true":                  "keySecret is missing",
		"networkServices.certifier.url=https://a":                 "require each other",
		"networkServices.bootnodes.instances.a.storage=1Gi":       "advertise",
		"networkServices.bootnodes.instances.a.advertise=/dns4/a": "keySecret is missing",
		"networkServices.poets.instances.a.nodeSelector.a=b":      "nodeSelector",
		"networkServices.poets.instances.a.phase=1h":              "phase",
		"networkServices.poets.instances.a.cycleGap=60":           "cycleGap",
		"networkServices.poets.instances.A.cycleGap=1h":           "pattern",

		"networkServices.keySecret=a,networkServices.certifier.enabled=true":                        "post_cfg",
		"networkServices.keySecret=a,networkServices.bootnodes.instances.a.advertise=/dns4/a/p2p/b": "peer id",

		"coinbase=,mode=split,operator.enabled=true,identities.count=0":           "the operator requires it",
		"mode=split,operator.enabled=true,serviceAccount.name=n-operator":         "must differ",
		"podDisruptionBudget.minAvailable=1,podDisruptionBudget.maxUnavailable=1": "exclude each other",

		"certificateSecret=a,privateAPI.caSecret=b,postServices.caSecret=b":          "must differ",
		"mode=split,operator.enabled=true,certificateSecret=a,privateAPI.caSecret=b": "operator.certificateSecret",
	} {
		require.Contains(t, refusal(t, "--set "+values), expected, values)
	}
}

func TestChart_RefusesUnitsThatTheNetworkDoes(t *testing.T) {
	for name, n := range map[string]network.Params{
		"mainnet": network.Mainnet(), "testnet": network.Testnet(),
		"fastnet": network.Fastnet(), "standalone": network.Standalone(),
	} {
		units := n.Post.MinNumUnits - 1
		if units == 0 {
			units = n.Post.MaxNumUnits + 1
		}
		values := fmt.Sprintf("--set network=%s,identities.units=%d,config.main.network-hrp=sm,"+
			"config.genesis.genesis-time=2030-01-02T03:04:05Z", name, units)
		out, err := template("smeshery", values).CombinedOutput()
		require.Error(t, err, name)
		require.Contains(t, string(out), fmt.Sprintf("identities.units: %d, expected %d to %d",
			units, n.Post.MinNumUnits, n.Post.MaxNumUnits))
		render(t, "smeshery", values+",config.post.post-min-numunits=1,config.post.post-max-numunits=8")
	}
}

func TestChart_HasNoDefaultNetwork(t *testing.T) {
	out, err := exec.Command("helm", "template", "n", "smeshery", "--kube-version", "1.30.0").CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "network is missing")
}

// The notes use the same template as this error, but only an install prints them.
func TestChart_NamesTheNetworkAsTheStatusDoes(t *testing.T) {
	for _, c := range []struct{ preset, extraData, expected string }{
		{"mainnet", network.Mainnet().Genesis.ExtraData, "mainnet"},
		{"testnet", network.Testnet().Genesis.ExtraData, "testnet"},
		{"mainnet", "ours", "ours"},
		{"mainnet", "Not_a_name", "custom"},
	} {
		flags := fmt.Sprintf("--set coinbase=,network=%s,config.genesis.genesis-extra-data=%s", c.preset, c.extraData)
		require.Contains(t, refusal(t, flags), "of the network "+c.expected+",")
	}
}

func TestChart_HasTheVersionOfTheProgram(t *testing.T) {
	raw, err := os.ReadFile("smeshery/Chart.yaml")
	require.NoError(t, err)
	var chart object
	require.NoError(t, yaml.Unmarshal(raw, &chart))
	release, _, _ := strings.Cut(strings.TrimPrefix(version.Get().Version, "v"), "-")
	require.Equal(t, release, chart["version"], "see docs/development/releasing.md")
	require.Equal(t, release, chart["appVersion"])
}

func TestChart_ValuesAreDocumentedAndUsed(t *testing.T) {
	templates := slices.Concat(slices.Collect(maps.Values(readFiles(t, "smeshery/templates/*")))...)
	raw, err := os.ReadFile("smeshery/values.yaml")
	require.NoError(t, err)
	values := regexp.MustCompile(`(?m)^(.*)\n *([\w-]+): `).FindAllStringSubmatch(string(raw), -1)
	require.Len(t, values, len(regexp.MustCompile(`(?m)^ *[\w-]+: `).FindAll(raw, -1)),
		"a value follows another without a comment")
	for _, v := range values {
		require.Contains(t, v[1], "# ", "%s has no comment", v[2])
		require.True(t, regexp.MustCompile(`[."]`+v[2]+`\b`).Match(templates), "%s is not used", v[2])
	}
}

func TestMonitoringChart(t *testing.T) {
	m := render(t, "../monitoring", "")
	require.Len(t, m["PrometheusRule/n-rules"].list("spec", "groups")[0].list("rules"), len(monitoring.Alerts()))
	files, err := monitoring.Files()
	require.NoError(t, err)
	for path, raw := range files {
		if name, ok := strings.CutPrefix(path, "dashboards/"); ok {
			configMap := m["ConfigMap/n-"+strings.TrimSuffix(name, ".json")]
			require.Equal(t, string(raw), configMap.at("data", "smeshery-"+name))
		}
	}
}
