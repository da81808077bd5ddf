package launch

import (
	"cmp"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"maps"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/pkg/network"
)

type object = map[string]any

// memberValues returns the chart's values for a node. They are decoded as YAML, which keeps whole numbers.
func (n *Network) memberValues() (object, error) {
	var settings object
	if err := yaml.Unmarshal(n.public, &settings); err != nil {
		return nil, err
	}
	delete(settings, "preset")
	if smeshing, ok := settings["smeshing"].(object); ok { // the chart has its own value for the units
		options := smeshing["smeshing-opts"].(object)
		delete(options, "smeshing-opts-numunits")
		if len(options) == 0 {
			delete(settings, "smeshing")
		}
	}
	if schedules := n.services.schedules(); len(schedules) > 0 {
		var list []any
		raw, err := json.Marshal(schedules)
		if err == nil {
			err = yaml.Unmarshal(raw, &list)
		}
		if err != nil {
			return nil, err
		}
		own := object{"poet-schedules": list}
		public, _ := settings["smeshery"].(object)
		maps.Copy(own, public)
		settings["smeshery"] = own
	}
	return object{
		"network": cmp.Or(n.cfg.Preset, network.MainnetName), "config": settings,
		"identities": object{"units": n.Params.Post.MinNumUnits},
	}, nil
}

func (n *Network) secretName() string { return n.Name + "-keys" }

// serviceValues returns the chart's values for the services.
func (n *Network) serviceValues() object {
	s := n.services
	bootnodes := make(object)
	poets := make(object)
	for i := range s.withoutSecond(len(s.Bootnodes)) {
		bootnodes[strconv.Itoa(i)] = object{"advertise": s.multiaddress(i)}
	}
	for _, p := range s.PoETs[:s.withoutSecond(len(s.PoETs))] {
		poets[p.Name] = object{}
		if p.PhaseShift != s.network.PhaseShift || p.CycleGap != s.network.CycleGap {
			poets[p.Name] = object{"phaseShift": p.PhaseShift.String(), "cycleGap": p.CycleGap.String()}
		}
	}
	values := n.servicesOf(bootnodes, poets)
	if s.Certifier {
		values["certifier"] = object{
			"enabled": true, "url": s.CertifierURL, "publicKey": s.certifierPublicKey(),
			"config": n.certifierSettings(),
		}
	}
	if s.servesCheckpoint() {
		values["bootstrap"].(object)["checkpoint"] = object{"enabled": true}
	}
	return object{"networkServices": values}
}

// secondValues returns the chart's values for the services of the second machine.
func (n *Network) secondValues() object {
	last := len(n.services.Bootnodes) - 1
	bootnodes := object{strconv.Itoa(last): object{"advertise": n.services.multiaddress(last)}}
	return object{"networkServices": n.servicesOf(bootnodes, object{SecondPoET: object{}})}
}

// servicesOf returns the values for some bootnodes and PoETs, and for a bootstrap server.
func (n *Network) servicesOf(bootnodes, poets object) object {
	return object{
		"keySecret": n.secretName(), "bootstrap": object{"enabled": true, "signed": true},
		"bootnodes": object{"instances": bootnodes}, "poets": object{"instances": poets},
	}
}

func (s *services) certifierPublicKey() string {
	return base64.StdEncoding.EncodeToString(s.certifierKey.Public().(ed25519.PublicKey))
}

// certifierPending is how many requests may wait for the certifier.
const certifierPending = 1000

// certifierSettings returns those that do not depend on where the certifier runs (spec 02 §16).
func (n *Network) certifierSettings() object {
	p := &n.Params.Post
	return object{
		"post_cfg": object{"k1": p.K1, "k2": p.K2, "pow_difficulty": hex.EncodeToString(p.PowDifficulty[:])},
		"init_cfg": object{
			"min_num_units": p.MinNumUnits, "max_num_units": p.MaxNumUnits, "labels_per_unit": p.LabelsPerUnit,
			"scrypt": object{"n": p.ScryptN, "r": 1, "p": 1},
		},
		"limits": object{"max_pending_requests": certifierPending},
	}
}
