package importer

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// These are copied from services/operator/api, which is in another module.
const (
	operatorAPI   = "smeshery.io/v1alpha1"
	labelIdentity = "smeshery.io/identity"
	keySuffix     = "-key"
	keyEntry      = "key"
	recordsSuffix = "-records"
	recordsEntry  = "records.json"
)

// LabelImport is on all objects of a Manifest, with its Name as the value.
const LabelImport = "smeshery.io/import"

// ErrNoManifest is returned for a file of another kind.
var ErrNoManifest = errors.New(`not an "identity pack" file`)

// Manifest is a list of Kubernetes objects with which a node continues the work of old ones.
type Manifest struct {
	Namespace, Release string
	// Name is the name of the StoragePool, and KubernetesNode the machine with its disks.
	Name, KubernetesNode string
	Storage              *Storage
	Identities           []Packed
}

// KeyNamespace returns the namespace of the Secrets.
func (m *Manifest) KeyNamespace() string { return m.Namespace + "-" + m.Release + "-keys" }

func (m *Manifest) workerNamespace() string { return m.Namespace + "-" + m.Release + "-workers" }

type (
	list struct {
		APIVersion string   `json:"apiVersion"`
		Kind       string   `json:"kind"`
		Items      []object `json:"items"`
	}
	object struct {
		APIVersion string            `json:"apiVersion"`
		Kind       string            `json:"kind"`
		Metadata   metadata          `json:"metadata"`
		Immutable  bool              `json:"immutable,omitempty"`
		Data       map[string][]byte `json:"data,omitempty"`
		Spec       json.RawMessage   `json:"spec,omitempty"`
	}
	metadata struct {
		Name        string            `json:"name"`
		Namespace   string            `json:"namespace,omitempty"`
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations,omitempty"`
	}
	identitySpec struct {
		Release     string `json:"release"`
		Units       uint32 `json:"units,omitempty"`
		Coinbase    string `json:"coinbase,omitempty"`
		Schedule    string `json:"schedule,omitempty"`
		Placement   string `json:"placement,omitempty"`
		ExistingKey bool   `json:"existingKey"`
	}
	fields = map[string]any
)

// Encode returns the file. The records of an identity precede its key, so that no key is used without them.
func (m *Manifest) Encode() ([]byte, error) {
	all := list{APIVersion: "v1", Kind: "List", Items: m.storage()}
	for _, p := range m.Identities {
		records := m.secret(p.Name, recordsSuffix, recordsEntry, p.Records)
		key := m.secret(p.Name, keySuffix, keyEntry, keyfile.Format(p.Key))
		key.Immutable = true
		all.Items = append(all.Items, records, key, m.object(operatorAPI, "Identity", m.Namespace, p.Name, identitySpec{
			Release: m.Release, Units: p.Units, Coinbase: p.Coinbase, Schedule: p.Schedule, ExistingKey: true,
		}))
	}
	raw, err := json.MarshalIndent(&all, "", "  ")
	return append(raw, '\n'), err
}

func (m *Manifest) object(version, kind, namespace, name string, spec any) object {
	o := object{APIVersion: version, Kind: kind, Metadata: metadata{
		Name: name, Namespace: namespace, Labels: map[string]string{LabelImport: m.Name},
	}}
	// Only the operator's resources can be deleted without a loss.
	if version != operatorAPI {
		o.Metadata.Annotations = keyfile.KeepAnnotations()
	}
	if spec != nil {
		o.Spec, _ = json.Marshal(spec) // it has only texts and numbers
	}
	return o
}

func (m *Manifest) secret(identity, suffix, entry string, content []byte) object {
	o := m.object("v1", "Secret", m.KeyNamespace(), identity+suffix, nil)
	o.Metadata.Labels[labelIdentity] = identity
	o.Data = map[string][]byte{entry: content}
	return o
}

// storage returns a local volume and its claim for each disk, and their StoragePool.
func (m *Manifest) storage() (objects []object) {
	var disks []fields
	access := []string{"ReadWriteOnce"}
	for _, d := range m.Storage.Disks {
		claim := m.Name + "-" + d.Name
		volume := m.Namespace + "-" + claim
		size := fields{"storage": strconv.FormatUint(max(d.Size>>30, 1), 10) + "Gi"}
		objects = append(objects, m.object("v1", "PersistentVolume", "", volume, fields{
			"capacity": size, "accessModes": access, "storageClassName": "", "persistentVolumeReclaimPolicy": "Retain",
			"local": fields{"path": d.Path},
			"nodeAffinity": fields{"required": fields{"nodeSelectorTerms": []fields{{"matchExpressions": []fields{{
				"key": "kubernetes.io/hostname", "operator": "In", "values": []string{m.KubernetesNode},
			}}}}}},
		}), m.object("v1", "PersistentVolumeClaim", m.workerNamespace(), claim, fields{
			"accessModes": access, "storageClassName": "", "volumeName": volume,
			"resources": fields{"requests": fields{"storage": "1Gi"}},
		}))
		disks = append(disks, fields{"name": claim})
	}
	if len(disks) == 0 {
		return nil
	}
	return append(objects, m.object(operatorAPI, "StoragePool", m.Namespace, m.Name, fields{
		"release": m.Release, "claims": disks, "user": m.Storage.User, "group": m.Storage.Group,
	}))
}

// Unpack returns the identities of an encoded Manifest. It fails with ErrNoManifest for another file.
func Unpack(raw []byte) (identities []Packed, _ error) {
	// A manifest is mostly keys and records, so its values have far more than 16 bytes on average.
	if err := textfile.CheckValues(raw, 10_000+len(raw)/16); err != nil {
		return nil, err
	}
	var all list
	if json.Unmarshal(raw, &all) != nil || all.Kind != "List" {
		return nil, ErrNoManifest
	}
	secrets := make(map[string]map[string][]byte)
	for _, o := range all.Items {
		if o.Kind == "Secret" {
			secrets[o.Metadata.Name] = o.Data
		}
	}
	for _, o := range all.Items {
		if o.Kind != "Identity" {
			continue
		}
		var spec identitySpec
		name := o.Metadata.Name
		key, err := keyfile.Parse(bytes.TrimSpace(secrets[name+keySuffix][keyEntry]))
		if err = errors.Join(err, json.Unmarshal(o.Spec, &spec)); err != nil {
			return nil, fmt.Errorf("identity %.80q: %w", name, err)
		}
		p := Packed{name, key, secrets[name+recordsSuffix][recordsEntry], spec.Units, spec.Coinbase, spec.Schedule}
		if len(p.Records) == 0 { // without them a transfer would be a mere confirmation
			return nil, fmt.Errorf("identity %.80q has no records", name)
		}
		identities = append(identities, p)
	}
	return identities, nil
}
