package bench

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation"
)

// The directories of a trial.
const diskDir, proverDir = "disk", "prover"

// farmKeys returns the same keys in each trial.
func farmKeys(count int) []keyfile.Identity {
	keys := make([]keyfile.Identity, count)
	for i := range keys {
		name := fmt.Sprintf("farm-%d.key", i)
		keys[i] = keyfile.Identity{Name: name, Key: signing.NewKey(sha256.Sum256([]byte(name)))}
	}
	return keys
}

// writers is the number of files that are written at once, so that they share their syncs.
const writers = 32

// createFarm initializes the PoST data of all identities.
func (t *trial) createFarm(ctx context.Context) error {
	var group actor.Group
	group.SetLimit(writers)
	for i, identity := range farmKeys(t.identities) {
		t.keys = append(t.keys, identity.Key.NodeID())
		options := postdata.Options{
			Dir: postdata.At(t.dataOf(i)), NodeID: t.keys[i], CommitmentATX: t.params.Genesis.GoldenATX(),
			NumUnits: farmUnits, MaxFileSize: 1 << 20, BatchSize: 1 << 10, Engine: cpu.New(1),
			Params: atx.PostParams(t.params),
		}
		group.Go(func() error {
			session, err := postdata.Open(options)
			if err != nil {
				return err
			}
			return session.Run(ctx)
		})
	}
	return group.Wait()
}

// dataOf returns the directory of the identity at an index of t.keys.
func (t *trial) dataOf(i int) string { return filepath.Join(t.diskOf(i), t.keys[i].String()) }

func (t *trial) diskOf(i int) string { return t.in(fmt.Sprint(diskDir, i%max(t.disks, 1))) }

// storeKeys writes the keys to a data directory. Both programs have them in the same place.
func (t *trial) storeKeys(home string) error {
	var group actor.Group
	group.SetLimit(writers)
	for _, identity := range farmKeys(t.identities) {
		group.Go(func() error { return keyfile.Store(filepath.Join(home, keyfile.Dir), identity) })
	}
	return group.Wait()
}

// storeNewKeys also records that the keys have never signed, as Smeshery does for the keys that it generates.
func (t *trial) storeNewKeys(ctx context.Context, home string) error {
	if err := os.MkdirAll(home, 0o711); err != nil { // Postgres may run as another user
		return err
	}
	err := activation.RecordGenerated(ctx, filepath.Join(home, keyfile.Dir), farmKeys(t.identities)...)
	return errors.Join(err, t.storeKeys(home))
}

// spawn starts a process that runs until the trial ends.
func (t *trial) spawn(ctx context.Context, name, path string, args ...string) *program {
	p := startProgram(ctx, name, path, t.in("logs"), t.fail, args)
	t.stops = append(t.stops, p.stop)
	t.programs = append(t.programs, p)
	return p
}

// writeConfig writes the public file of the network with further settings.
func (t *trial) writeConfig(own settings) error {
	raw, err := os.ReadFile(t.hub.Plan.PublicFile())
	if err != nil {
		return err
	}
	var public map[string]any
	decoder := json.NewDecoder(strings.NewReader(string(raw)))
	decoder.UseNumber()
	if err := decoder.Decode(&public); err != nil {
		return err
	}
	all := flatten("", public).add(t.networkSettings()).add(loopback()).add(settings{
		"smeshing.smeshing-coinbase": t.hub.Plan.Coinbase(0),
		"api.grpc-public-listener":   "127.0.0.1:0", "api.grpc-private-listener": "127.0.0.1:0",
		"api.grpc-post-listener": "127.0.0.1:0", "api.grpc-json-listener": "", "api.grpc-tls-listener": "",
	})
	if t.program == goSpacemesh {
		return writeJSON(t.in(configFile), all.add(own))
	}
	return all.add(own).write(t.in)
}

// flatten returns the settings of a section of a configuration file.
func flatten(prefix string, section map[string]any) settings {
	all := make(settings)
	for name, value := range section {
		if inner, isSection := value.(map[string]any); isSection && len(inner) > 0 {
			all.add(flatten(prefix+name+".", inner))
		} else {
			all[prefix+name] = value
		}
	}
	return all
}

func (t *trial) startNode(ctx context.Context) error {
	switch {
	case t.program == goSpacemesh:
		return t.startGoSpacemesh(ctx)
	case t.replicas == 0:
		return t.startWhole(ctx)
	}
	return t.startSplit(ctx)
}

// startGoSpacemesh starts that node, and one post-service of Smeshery for all identities. The original post-service
// would need a process for each.
func (t *trial) startGoSpacemesh(ctx context.Context) error {
	home := t.in(nodeDir)
	listener, err := freeAddress(ctx)
	if err != nil {
		return err
	}
	own := goSpacemeshSettings().add(settings{"main.data-folder": home, "api.grpc-post-listener": listener})
	if err := errors.Join(t.storeKeys(home), t.writeConfig(own)); err != nil {
		return err
	}
	t.spawn(ctx, "node", t.GoSpacemesh, "--config", t.in(configFile), "--filelock", filepath.Join(home, "lock"))
	flags, err := t.command(ctx, "post", "flags", "--network", t.hub.Plan.PublicFile(),
		"--smeshing-opts-proving-randomx-mode", t.provingMode())
	if err != nil {
		return err
	}
	args := []string{"run", "post-service", "--address", "http://" + listener, "--nonces", fmt.Sprint(farmNonces)}
	args = append(args, strings.Fields(flags)...)
	for i := range t.keys {
		args = append(args, "--dir", t.dataOf(i))
	}
	t.prover = t.spawn(ctx, "prover", t.Program, args...)
	return nil
}

// command returns the output of a command of smeshery, also if that fails.
func (t *trial) command(ctx context.Context, args ...string) (string, error) {
	var stderr strings.Builder
	command := exec.CommandContext(ctx, t.Program, args...)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return string(out), fmt.Errorf("smeshery %s: %w: %s", strings.Join(args, " "), err, stderr.String())
	}
	return string(out), nil
}

// startWhole starts Smeshery as one process with its private Postgres, and a storage worker.
func (t *trial) startWhole(ctx context.Context) error {
	home := t.in(nodeDir)
	own := t.smesherySettings()
	if t.console != "" { // this process reserves ports, so the default would take it for a proxy
		own.add(settings{"smeshery.console-listener": t.console, "smeshery.console-auth": "forwarded"})
	}
	if err := errors.Join(t.storeNewKeys(ctx, home), t.writeConfig(own)); err != nil {
		return err
	}
	listener, err := t.startActivation(ctx, nodeDir)
	if err != nil {
		return err
	}
	return t.startWorker(ctx, []string{listener})
}

// startSplit starts Postgres, NATS, the replicas of activation, a process for the other services, and a storage worker.
func (t *trial) startSplit(ctx context.Context) error {
	secret := t.in("transfer.secret")
	own := t.smesherySettings().add(settings{"smeshery.key-transfer-secret-file": secret})
	err := errors.Join(
		atomicfile.Replace(secret, []byte(rand.Text()+rand.Text()), 0o600),
		t.startPostgres(ctx, own), t.startNATS(ctx, own),
	)
	if err := errors.Join(err, t.writeConfig(own)); err != nil {
		return err
	}
	var listeners []string
	for i := range t.replicas {
		name := fmt.Sprint("activation-", i+1)
		if i == 0 {
			err = t.storeNewKeys(ctx, t.in(name))
		} else {
			err = t.storeKeys(t.in(name))
		}
		if err != nil {
			return err
		}
		listener, err := t.startActivation(ctx, name, "--name", name, "--target", contract.ActivationService)
		if err != nil {
			return err
		}
		listeners = append(listeners, listener)
	}
	others := []string{contract.GossipService, contract.ConsensusService, contract.StateService, contract.APIService}
	if _, err := t.startServices(ctx, nodeDir, "--name", nodeDir, "--target", strings.Join(others, ",")); err != nil {
		return err
	}
	return t.startWorker(ctx, listeners)
}

// startPostgres starts a server with a migrated database, and adds its address to the settings.
func (t *trial) startPostgres(ctx context.Context, all settings) error {
	server, err := postgres.Start(ctx, postgres.Config{Dir: t.in(postgres.Dir)})
	if err != nil {
		return err
	}
	t.stops = append(t.stops, func() { server.Stop(ctx) })
	t.postgresPID = server.PID()
	url := server.URL(server.Database())
	if _, err := t.command(ctx, "node", "migrate", "--database", url); err != nil {
		return err
	}
	all["smeshery.database"], err = store.WithoutUser(url)
	return err
}

// startNATS starts a server, and adds its address to the settings.
func (t *trial) startNATS(ctx context.Context, all settings) error {
	address, err := writeNATSConfig(ctx, t.dir)
	if err != nil {
		return err
	}
	t.spawn(ctx, "nats", t.Program, "run", "nats-server", t.in(natsConfig))
	all["smeshery.nats"] = "nats://" + address
	return poll(ctx, func() (bool, error) { return accepts(ctx, address), nil })
}

// startServices starts a process of Smeshery whose data directory has its name.
func (t *trial) startServices(ctx context.Context, name string, flags ...string) (*program, error) {
	admin, err := freeAddress(ctx)
	if err != nil {
		return nil, err
	}
	args := append(runCommand(t.in), "--data-dir", t.in(name), "--metrics-listener", admin)
	p := t.spawn(ctx, name, t.Program, append(args, flags...)...)
	p.admin = admin
	t.Progress("%s started; its metrics and profiles are at http://%s", name, admin)
	return p, nil
}

// startActivation starts a process that has the service activation, and waits until it is ready. It returns its
// address for workers.
func (t *trial) startActivation(ctx context.Context, name string, flags ...string) (listener string, err error) {
	if listener, err = freeAddress(ctx); err != nil {
		return "", err
	}
	p, err := t.startServices(ctx, name, append(flags, "--worker-listener", listener)...)
	if err != nil {
		return "", err
	}
	t.activations = append(t.activations, p)
	return listener, poll(ctx, func() (bool, error) { return accepts(ctx, listener), nil })
}

// startWorker invites a storage worker for the farm's disks, and starts it.
func (t *trial) startWorker(ctx context.Context, listeners []string) error {
	var invitation string
	var refused error // the API may still be starting
	err := poll(ctx, func() (bool, error) {
		invitation, refused = t.command(ctx, "worker", "invite", proverDir, "--data-dir", t.in(nodeDir))
		return refused == nil, nil
	})
	if err != nil {
		return errors.Join(err, refused)
	}
	admin, err := freeAddress(ctx)
	if err != nil {
		return err
	}
	_, token, _ := strings.Cut(strings.TrimSpace(invitation), "--token ")
	args := []string{
		"run", "storage-worker", strings.Join(listeners, ","), "--token", token, "--data-dir", t.in(proverDir),
		"--allow-system-disk", "--smeshing-opts-proving-randomx-mode", t.provingMode(), "--copy-listener", "",
		"--metrics-listener", admin, "--pprof-server",
	}
	for i := range max(t.disks, 1) {
		args = append(args, "--disk", t.diskOf(i))
	}
	t.prover = t.spawn(ctx, "prover", t.Program, args...)
	t.prover.admin = admin
	t.Progress("the storage worker started; its metrics and profiles are at http://%s", admin)
	return nil
}
