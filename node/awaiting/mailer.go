package awaiting

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"time"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/loop"
)

const (
	pollInterval = 2 * time.Second
	// Held files have no version to watch, so they are read at this interval.
	surveyInterval = 20 * time.Second
	retryPause     = time.Minute
	loginPause     = time.Hour // more failed logins would lock the account at the mail server
)

// Sender is the part of notice.Sender that a Mailer needs.
type Sender interface {
	Check(to string) error
	Send(ctx context.Context, to string, n notice.Notice) error
}

// Mailer writes to users, and to the contacts of hospitals. One goroutine may use it at a time.
type Mailer struct {
	Access    *access.Store
	Sender    Sender
	Audit     *audit.Log // may be nil
	PublicURL string
	IsActive  func() bool // reports whether this node is the one that sends
	Logger    *slog.Logger

	finished string // the inputs of the last complete round
}

// recipient is one mail address, which several users and hospitals may share.
type recipient struct {
	address string
	name    string // for logs, which outlive an address
	users   []*access.User
	sources []string
}

// Run sends mail until ctx is done.
func (m *Mailer) Run(ctx context.Context, failures *loop.Failures) {
	var version uint64
	var surveyed time.Time
	for loop.Sleep(ctx, pollInterval) {
		current := versionOf(m.Access.Catalog().Snapshot())
		isDue := current != version || time.Since(surveyed) >= surveyInterval
		if !isDue || !m.IsActive() {
			continue
		}
		version, surveyed = current, time.Now()

		err := m.SendNews(ctx)
		failures.Report(ctx, loop.Notices, err)
		if failedAt(err, notice.Login) {
			loop.Sleep(ctx, loginPause)
		} else if err != nil {
			loop.Sleep(ctx, retryPause)
		}
	}
}

func versionOf(snap *catalog.Snapshot) uint64 {
	return max(snap.Records(catalog.StudyKind).Version(), snap.Records(catalog.AccessKind).Version(),
		sources.Version(snap))
}

func failedAt(err error, stage notice.Stage) bool {
	refusal, ok := errors.AsType[*notice.MailError](err)
	return ok && refusal.Stage == stage
}

// SendNews sends one mail to each address for which there is a new item.
func (m *Mailer) SendNews(ctx context.Context) error {
	snap := m.Access.Catalog().Snapshot()
	survey := NewSurvey(snap)

	// A round asks about every user, so it runs only after a change, and once an hour for what time alone brings.
	inputs := fmt.Appendln(nil, versionOf(snap), time.Now().Truncate(time.Hour).Unix())
	for _, h := range survey.held {
		inputs = append(inputs, h.key()...)
	}
	if string(inputs) == m.finished {
		return nil
	}

	// A new leader must first learn what the old one has sent.
	if err := m.Access.Catalog().Barrier(ctx); err != nil {
		return err
	}
	var relayFault error // which may concern only some domains, so the other addresses are still tried
	for _, to := range m.recipients(snap) {
		if !m.IsActive() {
			return nil
		}
		err := m.notify(ctx, to, m.itemsOf(to, survey))
		if failedAt(err, notice.Message) { // one bad address must not hold up the others; the next round tries again
			m.Logger.Warn("a notice was not accepted", "to", to.name, "error", err)
		} else if err != nil {
			return err
		}
		if refusal, ok := errors.AsType[*notice.MailError](err); ok && refusal.IsRelayFault {
			relayFault = err
		}
	}
	if relayFault != nil { // the status shows it, and the round is repeated soon
		return relayFault
	}
	m.finished = string(inputs)
	return nil
}

// recipients returns the addresses to which the operator allows mail, by their spelling in lower case.
func (m *Mailer) recipients(snap *catalog.Snapshot) map[string]*recipient {
	all := map[string]*recipient{}
	entry := func(address, name string) *recipient {
		key := strings.ToLower(address)
		if all[key] == nil {
			all[key] = &recipient{address: address, name: name}
		}
		return all[key]
	}

	for _, u := range m.Access.Policy().Users() {
		if u.Email != "" && u.EnabledAt(time.Now()) {
			to := entry(u.Email, "user "+u.Name)
			to.users = append(to.users, u)
		}
	}
	for hospital, err := range sources.All(snap) {
		if err != nil {
			m.Logger.Warn("a hospital's contacts get no notices", "error", err)
			continue
		}
		for _, address := range hospital.Addresses() {
			to := entry(address, "a contact of "+hospital.Code)
			to.sources = append(to.sources, hospital.Code)
		}
	}

	listed := len(all)
	maps.DeleteFunc(all, func(_ string, to *recipient) bool { return m.Sender.Check(to.address) != nil })
	if len(all) < listed {
		m.Logger.Warn("some users or contacts get no mail, because mail-to lacks them", "addresses", listed-len(all))
	}
	return all
}

func (m *Mailer) itemsOf(to *recipient, survey *Survey) (items []Item) {
	for _, u := range to.users {
		items = append(items, survey.For(m.Access.Policy().For(u.Principal()))...)
	}
	for _, source := range to.sources {
		items = append(items, survey.forContacts(source)...)
	}
	return items
}
