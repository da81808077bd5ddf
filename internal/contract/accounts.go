package contract

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// SupervisorAccount is the account of the process that runs a node. It reads the status, publishes replayed messages,
// and may do everything except signing.
const SupervisorAccount = "supervisor"

// Account has the NATS permissions of one service.
type Account struct {
	// Service is a service's name, or SupervisorAccount.
	Service string
	// Publish and Subscribe are the allowed subjects, which may have wildcards.
	Publish, Subscribe []string
}

// subject is an endpoint or a topic.
type subject interface {
	Subject() string
	// Owner is the service that serves the endpoint, or publishes the topic.
	Owner() string
}

// contract lists the subjects of other services that a service uses. The subjects that it
// serves follow from the endpoints' owners.
type contract struct {
	// calls are endpoints; publishes and subscribes are topics.
	calls, publishes, subscribes []subject
}

// contracts lists which service may use which subject. Wildcards stand for the name of a replica or a feed.
func contracts() map[string]contract {
	return map[string]contract{
		ConsensusService: {
			calls: append(slices.Concat(each(Hints(), Fetch), outgoing(ConsensusService)),
				Sign("*"), ProveVRF("*"),
				Execute(), ExecuteOptimistic(), Revert(), LinkProposal(), Select(), StoreBlock(), ReportMalfeasance(),
				GossipStatus(), RequestFullList(), Witness()),
			publishes:  []subject{LayerTick(), NewEvents()},
			subscribes: []subject{NewRows(ActivationService, "*"), NewRows(StateService, "*"), GossipChanged()},
		},
		ActivationService: {
			calls: append(outgoing(ActivationService), GossipStatus()),
			// Its worker listener passes on the problems and the diagnostics of workers.
			publishes: []subject{
				NewRows(ActivationService, "*"), Work("*"), NewEvents(),
				Problems(PostWorkerService), Diagnostics(PostWorkerService),
			},
			subscribes: []subject{NewRows(ActivationService, "*"), Work("*"), GossipChanged()},
		},
		StateService: {
			calls:     outgoing(StateService),
			publishes: []subject{NewRows(StateService, "*"), NewEvents()},
		},
		GossipService: {
			calls: slices.Concat(each(GossipTopics(), GossipIn), each(Hints(), SyncIn), []subject{
				ConsensusStatus(), ImportBallots(), ImportLayer(), ProcessLayer(), ServeFullList(), Turnout(),
			}),
			publishes:  []subject{GossipChanged(), GossipPublished("*")},
			subscribes: []subject{GossipPublished("*")},
		},
		APIService: {
			calls: []subject{
				SubmitTransaction(), Projected(), GossipStatus(), Host(),
				Smeshing("*"), AddIdentities("*"), ConfigureIdentity("*"), RequestData(), Audit(), EndSession(),
				ImportKey("*"), RetireIdentity("*"), ExportIdentity("*"), SetSchedule(), CreateBackup(),
				SaveKeys("*"), DrainDisk(), MoveData(), PruneData(), ConfigureDisk(), ForgetDisk(),
				InviteWorker(), RevokeWorker(), AdmitWorker(), ListEnrollments(), ConfirmDeparture(), SetTags(),
			},
			publishes: []subject{LogLevels(), DiagnosticsRequests(), WebhookStates()},
			subscribes: slices.Concat(each(Services(), Problems), each(Services(), Diagnostics),
				[]subject{LayerTick(), NewEvents(), WebhookStates()}),
		},
		PoetService:      {},
		BootstrapService: {calls: []subject{GossipStatus()}},
		SupervisorAccount: {
			calls: slices.Concat(each(GossipTopics(), GossipIn), each(Hints(), SyncIn), []subject{
				ConsensusStatus(), ImportLayer(), ProcessLayer(), GossipStatus(), Host(),
				AddIdentities("*"), Smeshing("*"),
				ConfigureIdentity("*"),
			}),
			subscribes: []subject{LayerTick()},
		},
	}
}

// AccountOf returns the account of a service; false if there is no such service. A post-worker has no account of its
// own. It runs in activation's process, or activation's listener passes on its messages.
func AccountOf(service string) (Account, bool) {
	if service == PostWorkerService {
		service = ActivationService
	}
	at := slices.IndexFunc(accounts(), func(a Account) bool { return a.Service == service })
	if at < 0 {
		return Account{}, false
	}
	return accounts()[at], true
}

// Publishes returns ErrNotInContract unless the account may publish to the subject. The
// server does not report a violation to the client, which would wait until its deadline.
func (a *Account) Publishes(subject string) error { return a.may("publish to", subject, a.Publish) }

// Subscribes returns ErrNotInContract unless the account may subscribe to the subject.
func (a *Account) Subscribes(subject string) error {
	return a.may("subscribe to", subject, a.Subscribe)
}

func (a *Account) may(what, subject string, allowed []string) error {
	// Each request comes here, and most subjects are listed without wildcards.
	if slices.Contains(allowed, subject) || slices.ContainsFunc(allowed, func(pattern string) bool {
		return matches(pattern, subject)
	}) {
		return nil
	}
	return fmt.Errorf("%w: %s may not %s %s", ErrNotInContract, a.Service, what, subject)
}

// ErrNotInContract is returned if a service uses a subject that accounts.go does not
// list for it.
var ErrNotInContract = errors.New("not in the contract")

// matches reports whether a subject matches a NATS pattern.
func matches(pattern, subject string) bool {
	for {
		p, restPattern, more := strings.Cut(pattern, ".")
		s, restSubject, moreSubject := strings.Cut(subject, ".")
		switch {
		case p == ">":
			return true
		case p != s && p != "*", more != moreSubject:
			return false
		case !more:
			return true
		}
		pattern = restPattern
		subject = restSubject
	}
}

// outgoing returns the endpoints that publish the gossip topics which a service owns.
func outgoing(service string) []subject {
	return each(slices.DeleteFunc(GossipTopics(), func(t GossipTopic) bool { return t.Owner() != service }), Publish)
}

func each[T any, S subject](all []T, of func(T) S) []subject {
	out := make([]subject, len(all))
	for i, t := range all {
		out[i] = of(t)
	}
	return out
}

// Accounts returns the accounts of all services, sorted by name.
func Accounts() []Account {
	all := contracts()
	served := make(map[string][]string)
	callers := make(map[string][]string)
	for caller, c := range all {
		for _, s := range c.calls {
			served[s.Owner()] = append(served[s.Owner()], s.Subject())
			// Not NATS's allow_responses: with it a service could publish to any subject, by
			// sending itself a message with that reply subject.
			callers[s.Owner()] = append(callers[s.Owner()], InboxOf(caller)+".>")
		}
	}
	accounts := make([]Account, 0, len(all))
	for _, service := range slices.Sorted(maps.Keys(all)) {
		account := all[service].clientAccount(service)
		account.Publish = distinct(append(account.Publish, callers[service]...))
		account.Subscribe = distinct(append(account.Subscribe, served[service]...))
		accounts = append(accounts, account)
	}
	return accounts
}

// clientAccount returns the permissions that a service needs, apart from serving the requests of other services.
func (c contract) clientAccount(service string) Account {
	inbox := InboxOf(service) + ".>"
	a := Account{
		Service:   service,
		Subscribe: []string{inbox},
		Publish:   []string{inbox}, // an empty list would allow all subjects
	}
	for _, s := range slices.Concat(c.calls, c.publishes) {
		a.Publish = append(a.Publish, s.Subject())
	}
	if slices.Contains(Services(), service) {
		a.Publish = append(a.Publish, Problems(service).Subject(), Diagnostics(service).Subject())
	}
	if slices.Contains(DatabaseWriters(), service) {
		a.Publish = append(a.Publish, Databases().Subject())
		a.Subscribe = append(a.Subscribe, Databases().Subject())
	}
	for _, s := range append(c.subscribes, LogLevels(), DiagnosticsRequests()) { // these are for every process
		a.Subscribe = append(a.Subscribe, s.Subject())
	}
	a.Publish = append(a.Publish, PieceSubject("*", service, "*"))
	a.Subscribe = append(a.Subscribe, PieceSubject(service, "*", "*"))
	return a
}

func distinct(subjects []string) []string {
	slices.Sort(subjects)
	return slices.Compact(subjects)
}

// InboxOf returns the prefix of a service's reply subjects. No other service can subscribe
// to them.
func InboxOf(service string) string { return "_INBOX." + service }

// accounts are computed once: each subscription needs all of them.
var accounts = sync.OnceValue(Accounts)

// Senders returns the inbox prefixes of the services that may publish to a subject.
func Senders(subject string) (inboxes []string) {
	for _, a := range accounts() {
		if a.Publishes(subject) == nil {
			inboxes = append(inboxes, InboxOf(a.Service)+".")
		}
	}
	return inboxes
}
