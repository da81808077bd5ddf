package launch

import (
	"encoding/json"
	"path/filepath"

	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/services/bootstrap"
)

const (
	certifierKeyFile       = "certifier.key"
	certifierPublicKeyFile = "certifier.pub"
)

// BootnodeKey returns the path of a bootnode's key in the directory of a network.
func BootnodeKey(dir string, i int) string {
	return filepath.Join(dir, KeysDir, bootnodeName(i)+".key")
}

// PoETKey returns the path of a PoET's key in the directory of a network.
func PoETKey(dir, name string) string { return filepath.Join(dir, KeysDir, "poet-"+name+".key") }

// writer writes files, and keeps the first error.
type writer struct {
	dir string
	err error
}

func (w *writer) secret(path string, content []byte) {
	if w.err == nil {
		w.err = atomicfile.Create(path, content, 0o600)
	}
}

func (w *writer) file(name string, content []byte, err error) {
	if w.err == nil {
		w.err = err
	}
	if w.err == nil {
		w.err = atomicfile.Create(filepath.Join(w.dir, name), content, 0o644)
	}
}

func (w *writer) json(name string, value any) {
	raw, err := json.MarshalIndent(value, "", "  ")
	w.file(name, append(raw, '\n'), err)
}

func (w *writer) yaml(name, comment string, value any) {
	text, err := yaml.Dump(value, yaml.WithV3Defaults(), yaml.WithIndent(2), yaml.WithLineWidth(-1))
	w.file(name, append([]byte("# "+comment+"\n"), text...), err)
}

// write writes the public file last, so that a directory with that file is complete.
func (n *Network) write() error {
	w := &writer{dir: n.dir}
	s := n.services
	for i, key := range s.bootnodeKeys {
		w.secret(BootnodeKey(n.dir, i), key.File())
	}
	for i, key := range s.poetKeys {
		w.secret(PoETKey(n.dir, s.PoETs[i].Name), keyfile.FormatSeed(key))
	}
	w.secret(filepath.Join(n.dir, KeysDir, bootstrap.KeyName), keyfile.FormatSeed(s.bootstrapKey))
	if s.Certifier {
		w.secret(filepath.Join(n.dir, KeysDir, certifierKeyFile), keyfile.FormatSeed(s.certifierKey))
		w.file(certifierPublicKeyFile, []byte(s.certifierPublicKey()+"\n"), nil)
		settings := n.certifierSettings()
		settings["listen"] = "0.0.0.0" + listener(s.CertifierURL, certifierPort)
		w.yaml(certifierFile, "Settings for smeshery run certifier, without its key.", settings)
	}
	if schedules := s.schedules(); len(schedules) > 0 {
		w.json(schedulesFile, schedules)
	}
	if len(n.vaults) > 0 {
		w.json(vaultsFile, n.vaults)
	}
	member, err := n.memberValues()
	if err != nil {
		return err
	}
	w.yaml(valuesFile, "Helm chart values for each node of the network "+n.Name+".", member)
	w.yaml(servicesFile, "Additional values for the one release that also runs the network's services.",
		n.serviceValues())
	if s.SecondHost != "" {
		w.yaml(secondFile, "Additional values for the release on the second services machine.", n.secondValues())
	}
	w.file(readmeFile, []byte("# "+n.Name+"\n\n```\n"+n.Summary()+"```\n\n"+n.Guide(".")), nil)
	w.file(ConfigFile, n.public, nil)
	return w.err
}
