package schedule

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// attemptTimeout frees the worker from a store that hangs. The statement has the node's query timeout.
	attemptTimeout = time.Hour
	// noticeRetries is the default for a notice, and takes three days: a receiver may be down for a weekend.
	noticeRetries = 78
	// maxInterruptions ends a run that takes down every node that attempts it.
	maxInterruptions = 20
)

// attempt is one try at a run, on this node.
type attempt struct {
	*Scheduler
	def definition
	run openRun

	mailDown error // why no more mail is tried
}

// runNext claims a schedule's next run, if one is ready, and attempts it. It fails only if it cannot record that.
func (s *Scheduler) runNext(ctx context.Context, ref access.DefinitionRef) error {
	a := &attempt{Scheduler: s}
	if err := s.update(ctx, ref, a.claim); err != nil || a.run.ID == "" {
		return err
	}

	failure := a.perform(ctx)
	if ctx.Err() != nil {
		return ctx.Err() // the run stays claimed, for the next leader
	}
	a.conclude(failure)
	if err := a.save(ctx, nil); err != nil {
		return err
	}

	s.count(a.run.State)
	if failure != nil {
		s.cfg.Logger.Warn("a scheduled run failed", "schedule", ref.Name, "run", a.run.ID, "state", a.run.State,
			"code", a.run.Error.Code)
	}
	return nil
}

func (a *attempt) claim(d *definition, p *progress) error {
	a.def, a.run = *d, openRun{}
	r := p.ready(a.now())
	if r == nil {
		return nil
	}

	if r.Attempts == 0 {
		r.StartedAt, r.Owner = a.now(), d.Owner
	}
	r.Attempts++
	r.State, r.Node, r.RetryAt = Running, a.cfg.Node, time.Time{}
	a.run = *r
	return nil
}

// save stores the run, unless another attempt has claimed it since. also, if not nil, changes more in the same write.
func (a *attempt) save(ctx context.Context, also func(*progress)) error {
	return a.update(ctx, a.def.DefinitionRef, func(_ *definition, p *progress) error {
		i := slices.IndexFunc(p.Open, func(r openRun) bool { return r.ID == a.run.ID && r.Attempts == a.run.Attempts })
		if i < 0 {
			return errs.New(errs.Conflict, errcode.RunTakenOver, "another node has taken over run %s", a.run.ID)
		}

		p.Open[i] = a.run
		if also != nil {
			also(p)
		}
		return nil
	})
}

// asOwner returns the context of work that a stored statement does.
func asOwner(ctx context.Context, owner access.Principal, protocol, name string) context.Context {
	return audit.WithProtocol(access.WithPrincipal(ctx, owner), protocol, name)
}

// obstacle returns why the run must end without another try, or nil.
func (a *attempt) obstacle() error {
	switch {
	case a.run.Owner != a.def.Owner: // idempotency keys are per user
		return errs.New(errs.Conflict, "owner-changed", "the schedule got another owner during this run")
	case a.run.Attempts-a.run.Failures > maxInterruptions+1:
		return errs.New(errs.Unavailable, "run-interrupted", "the run was interrupted over %d times", maxInterruptions)
	}
	return nil
}

func (a *attempt) perform(ctx context.Context) error {
	if err := cmp.Or(a.obstacle(), a.def.Object().CheckOwner(a.access.Policy())); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(asOwner(ctx, a.def.Principal(), "schedule", a.def.Name), attemptTimeout)
	defer cancel()

	if a.def.Body.Remind != "" {
		return a.remind(ctx)
	}
	if a.def.Body.Compare != "" {
		return a.compare(ctx)
	}
	if !a.run.Executed {
		if err := a.runStatement(ctx); err != nil || !a.run.Executed {
			return err
		}
	}
	return a.notify(ctx)
}

// runStatement runs the statement or writes its file. If a notice is due, it records the run as executed. From then on
// the notice is owed, even if the query would no longer return rows.
func (a *attempt) runStatement(ctx context.Context) (err error) {
	spec := &a.def.Body
	switch {
	case spec.File != "":
		err = a.export(ctx)
	case spec.OncePer == "":
		err = a.execute(ctx)
	}
	if err != nil {
		return err
	}
	if spec.OncePer != "" {
		return a.findNew(ctx)
	}

	if len(spec.Notify) == 0 || a.run.Rows == 0 {
		return nil
	}
	a.run.Executed = true
	return a.save(ctx, nil)
}

func (a *attempt) request() *planner.Request {
	req := a.def.Body.request(&a.run.Run)
	req.From = activity.Origin{Page: activity.FromSchedule, Name: a.def.Name}
	return req
}

func (a *attempt) execute(ctx context.Context) error {
	req := a.request()
	req.Footprint = &planner.Footprint{}
	res, err := a.cfg.Engine.Query(ctx, req)
	if errcode.Is(err, errcode.IdempotencyKeyReused, errcode.ChangeReverted) {
		return nil // an earlier attempt took effect, and the statement was edited or undone since
	}
	if err != nil {
		return err
	}
	defer res.Close()

	a.run.Rows = 0
	for {
		b, err := res.Next(ctx)
		if b == nil || err != nil {
			a.keepWarnings(res)
			return err
		}

		if req.Footprint.Kind == "select" {
			a.run.Rows += int64(b.NumSelected())
		} else if i := slices.IndexFunc(res.Fields, func(f batch.Field) bool { return f.Name == "rows" }); i >= 0 {
			a.run.Rows = b.Cols[i].Value(0).I // a change answers with its count
		}
	}
}

func (a *attempt) keepWarnings(res *planner.Result) {
	a.run.Warnings = nil
	for _, w := range res.Warnings {
		a.warn(w.Code)
	}
}

// notify tries every destination that does not have the notice yet, and returns the first failure.
func (a *attempt) notify(ctx context.Context) (failure error) {
	if err := a.access.Rights(ctx).CanAny(access.Select); err != nil {
		return err
	}

	for _, to := range a.def.Body.Notify {
		if slices.Contains(a.run.Sent, checksum(to)) {
			continue
		}
		err := a.send(ctx, to, notice.Describe(to), a.message())
		failure = firstFailure(failure, err)
		if err == nil {
			a.run.Sent = append(a.run.Sent, checksum(to))
			a.run.Notified++
		}
	}
	return failure
}

// message leaves out even the number of rows, which can be a small count of patients. It has neither the question
// nor the description, which can name a patient.
func (a *attempt) message() notice.Notice {
	if a.def.Body.Remind != "" {
		return a.reminderSummary()
	}

	name, due := a.def.Name, a.run.DueAt.Format(time.RFC3339)
	link := a.cfg.PublicURL + "/#/schedules?name=" + name + "&run=" + a.run.ID
	n := notice.Notice{
		ID: a.run.ID, Time: a.run.DueAt,
		Subject: "Assay: " + name + " found rows",
		Text:    fmt.Sprintf("The schedule %s found rows.\n\n%s\n\nRun %s, due at %s\n", name, link, a.run.ID, due),
		Type:    "schedule.rows_found",
		Data:    map[string]string{"schedule": name, "run": a.run.ID, "due_at": due, "link": link},
	}
	if title := a.def.Body.Title; title != "" {
		n.Subject = "Assay: " + title
		n.Text = title + "\n\n" + link + "\n"
		n.Data["title"] = title
	}
	return n
}

func (a *attempt) conclude(failure error) {
	r := &a.run
	retries := a.def.Body.retries()
	if r.Executed && a.def.Body.Retries == nil {
		retries = noticeRetries
	}

	r.Error = failureOf(failure)
	switch {
	case failure == nil:
		r.State, r.EndedAt = Succeeded, a.now()
	case r.Failures >= retries || a.obstacle() != nil || isFinal(failure):
		r.State, r.EndedAt = Failed, a.now()
	default:
		r.Failures++
		r.State, r.RetryAt = Retrying, a.now().Add(backoff(r.Failures))
	}
}
