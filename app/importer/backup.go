package importer

import (
	"encoding/json"
	"maps"
	"regexp"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// These labels are copied from services/operator/api, which is in another module.
const (
	labelSet     = "smeshery.io/set"
	labelRetired = "smeshery.io/retired"
)

// memberName matches the name of an identity of an IdentitySet, and has the name of that set.
var memberName = regexp.MustCompile(`^(.*[a-z0-9])-(?:0|[1-9]\d{0,4})$`)

// EncodeBackup returns the Secrets and the resources of the operator's identities in a backup, and the names of the
// other key files. A retired identity gets only its Secrets, because it may sign on another node.
func (m *Manifest) EncodeBackup(archive *backup.Archive) (_ []byte, others []string, _ error) {
	var secrets, resources []object
	for _, identity := range archive.Identities {
		name, isOfOperator := strings.CutSuffix(identity.Name, keyfile.ResourceSuffix)
		if !isOfOperator {
			others = append(others, identity.Name)
			continue
		}
		records, err := identity.Records.Encode()
		if err != nil {
			return nil, nil, err
		}
		key := m.secret(name, keySuffix, keyEntry, keyfile.Format(identity.Key.Key))
		key.Immutable = true
		if identity.Retired {
			key.Metadata.Labels[labelRetired] = "true"
		} else {
			resources = append(resources, m.restoredIdentity(name, &identity))
		}
		secrets = append(secrets, m.secret(name, recordsSuffix, recordsEntry, records), key)
	}
	raw, err := json.MarshalIndent(list{APIVersion: "v1", Kind: "List", Items: append(secrets, resources...)}, "", "  ")
	return append(raw, '\n'), others, err
}

func (m *Manifest) restoredIdentity(name string, identity *backup.Identity) object {
	options := identity.Options
	resource := m.object(operatorAPI, "Identity", m.Namespace, name, identitySpec{
		Release: m.Release, ExistingKey: true,
		Units: options.Units, Coinbase: options.Coinbase, Placement: options.Placement,
		Schedule: options.Schedule,
	})
	maps.Copy(resource.Metadata.Labels, identity.Records.Tags.Current())
	if match := memberName.FindStringSubmatch(name); match != nil { // so that its set adopts it, if there is one
		resource.Metadata.Labels[labelSet] = match[1]
	}
	return resource
}
