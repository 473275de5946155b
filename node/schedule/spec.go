package schedule

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Spec says when a schedule is due and what it does. It has exactly one of Cron, OnDelivery, OnPeriodComplete,
// Remind and Compare. A query may have a File, destinations to Notify, or both.
type Spec struct {
	Description string `json:"description,omitempty"`
	// Title heads the schedule's page and its notices, so it must not name a patient.
	Title string `json:"title,omitempty"`
	// View is the console's screen on which the question was made. No notice has it.
	View string `json:"view,omitempty"`

	Cron             string `json:"cron,omitempty"`
	OnDelivery       string `json:"on_delivery,omitempty"`        // a table
	OnPeriodComplete string `json:"on_period_complete,omitempty"` // a table with expectations
	TimeZone         string `json:"time_zone,omitempty"`          // of Cron, the statement and file names

	// Remind names a table with expectations. Instead of running SQL, the schedule then mails the contacts of the
	// hospitals that owe a period, at 08:00 on each of RemindDays, which count from the due date: -3 is before it.
	Remind     string `json:"remind,omitempty"`
	RemindDays []int  `json:"remind_days,omitempty"`

	// Compare names a table with expectations, whose hospitals are compared whenever a period is complete; see package
	// comparison. Their contacts then get a mail.
	Compare string `json:"compare,omitempty"`

	SQL      string   `json:"sql,omitempty"`
	Database string   `json:"database,omitempty"` // of unqualified names
	File     string   `json:"file,omitempty"`     // a URL with placeholders; its extension is the format
	Notify   []string `json:"notify,omitempty"`   // webhook URLs and mail addresses

	// OncePer names a column of the query. A notice then goes out only for a row whose value in it is new: the run
	// before has found no such row, or fewer. With SkipExisting, the rows at the time of saving are not new.
	OncePer      string `json:"once_per,omitempty"`
	SkipExisting bool   `json:"skip_existing,omitempty"`

	Layout *Layout `json:"layout,omitempty"` // of a File that is a spreadsheet

	Retries *int `json:"retries,omitempty"` // after the first attempt; default 5
	Paused  bool `json:"paused,omitempty"`
}

// Layout arranges a file as the console arranges a download.
type Layout struct {
	encode.Layout
	TimeZone string `json:"time_zone,omitempty"` // of its times; default: the schedule's
}

type definition = saved.Definition[Spec]

// Limits of a Spec.
const (
	defaultRetries  = 5
	maxRetries      = 100
	maxDestinations = 20
	maxTitleLength  = 300 // characters
)

func (s *Spec) retries() int { return *cmp.Or(s.Retries, new(defaultRetries)) }

// qualify returns the catalog's name for a table that the spec names.
func (s *Spec) qualify(database, table string) string {
	return catalog.TableName(cmp.Or(database, s.Database), table)
}

// table returns the catalog's name for the trigger's table.
func (s *Spec) table() string {
	name := cmp.Or(s.OnDelivery, s.OnPeriodComplete, s.Remind, s.Compare)
	if database, table, ok := strings.Cut(name, "."); ok {
		return s.qualify(database, table)
	}
	return s.qualify("", name)
}

func (s *Spec) zone() (*time.Location, error) {
	zone, err := expr.Location(s.TimeZone)
	if err != nil {
		return nil, errBadSpec("time_zone %.70q is not known", s.TimeZone).
			WithHint("use an IANA name such as Europe/Vienna")
	}
	return zone, nil
}

// uses reports whether the statement or the file name depends on a value of the run.
func (s *Spec) uses(name string) bool {
	return strings.Contains(s.SQL, ":"+name) || strings.Contains(s.File, "{"+name+"}")
}

func errBadSpec(format string, args ...any) *errs.Error {
	return errs.New(errs.Invalid, "bad-schedule", format, args...)
}

// Check finds what would make every run fail. ctx has the principal of the runs.
// It returns the study in which the statement would run.
func (s *Scheduler) Check(ctx context.Context, spec *Spec) (access.StudyRef, error) {
	switch {
	case spec.retries() < 0 || spec.retries() > maxRetries:
		return "", errBadSpec("retries must be 0 to %d", maxRetries)
	case len(spec.Notify) > maxDestinations:
		return "", errBadSpec("notify may list %d destinations", maxDestinations)
	case utf8.RuneCountInString(spec.Title) > maxTitleLength || strings.ContainsFunc(spec.Title, unicode.IsControl):
		return "", errBadSpec("a title is one line of at most %d characters", maxTitleLength)
	case spec.SkipExisting && spec.OncePer == "":
		return "", errBadSpec("skip_existing needs once_per")
	case spec.OncePer != "" && (spec.SQL == "" || spec.uses("source") || spec.uses("period")):
		return "", errBadSpec("once_per needs a query of all hospitals and periods, without :source and :period")
	}
	if err := s.checkTrigger(ctx, spec); err != nil {
		return "", err
	}
	for _, to := range spec.Notify {
		if err := s.cfg.Notices.Check(to); err != nil {
			return "", err
		}
	}

	if spec.Remind != "" {
		return "", s.checkMail(spec)
	}
	if spec.Compare != "" {
		return "", s.checkComparison(ctx, spec)
	}
	if err := spec.checkStatement(); err != nil {
		return "", err
	}

	sample := &Run{ID: "run", DueAt: s.cfg.Now(), Source: "source", Period: "2000-01"}
	if spec.File != "" {
		if _, err := s.locate(spec, sample); err != nil {
			return "", err
		}
	}
	req := spec.request(sample)
	req.DryRun, req.Key = true, ""
	res, err := s.cfg.Engine.Query(ctx, req)
	if err != nil {
		return "", err
	}
	return res.Study, cmp.Or(spec.checkColumns(res.Fields), res.Close())
}

// checkColumns checks what the spec says about the columns of its query.
func (s *Spec) checkColumns(fields []batch.Field) error {
	if s.OncePer != "" {
		if _, err := s.keyColumn(fields); err != nil {
			return err
		}
	}
	if s.Layout == nil {
		return nil
	}
	if _, err := expr.Location(s.Layout.TimeZone); err != nil {
		return errBadSpec("the layout's time_zone %.70q is not known", s.Layout.TimeZone)
	}
	return s.Layout.Check(len(fields))
}

// Triggers lists those of cron, on_delivery and on_period_complete by which the caller can run a query of a table.
func (s *Scheduler) Triggers(ctx context.Context, t *schema.Table) []string {
	triggers := []string{"cron"}
	if t.Reference || t.Summary || t.Release || t.IsAttached() {
		return triggers
	}
	if s.checkTrigger(ctx, &Spec{OnDelivery: t.Name}) == nil {
		triggers = append(triggers, "on_delivery")
	}
	if s.checkTrigger(ctx, &Spec{OnPeriodComplete: t.Name}) == nil {
		triggers = append(triggers, "on_period_complete")
	}
	return triggers
}

func (s *Scheduler) checkTrigger(ctx context.Context, spec *Spec) error {
	triggers := slices.DeleteFunc(
		[]string{spec.Cron, spec.OnDelivery, spec.OnPeriodComplete, spec.Remind, spec.Compare},
		func(text string) bool { return text == "" })
	switch _, err := spec.zone(); {
	case err != nil:
		return err
	case len(triggers) != 1:
		return errBadSpec("a schedule needs exactly one of cron, on_delivery, on_period_complete, remind and compare")
	case spec.Remind == "" && len(spec.RemindDays) > 0:
		return errBadSpec("remind_days needs remind")
	case spec.Remind != "" && spec.checkReminder() != nil:
		return spec.checkReminder()
	case spec.OnDelivery == "" && strings.Contains(spec.File, "{source}"):
		return errBadSpec("only on_delivery provides {source}")
	case spec.Cron != "" && strings.Contains(spec.File, "{period}"):
		return errBadSpec("cron provides no {period}").WithHint("use {date}")
	}

	t := trigger{spec, &progress{}, s.cfg.Catalog.Snapshot(), s.access.Rights(ctx), s.cfg.Now()}
	return t.start()
}

// checkStatement admits only statements that have one effect however often they are attempted.
func (s *Spec) checkStatement() error {
	stmt, err := sqlparse.Parse(s.SQL)
	if err != nil {
		return err
	}

	writes := ""
	switch n := stmt.(type) {
	case sqlparse.Query:
		return nil
	case *sqlparse.Insert:
		writes = s.qualify(n.Database, n.Table)
	case *sqlparse.Update:
		writes = s.qualify(n.Database, n.Table)
	case *sqlparse.RefreshView:
		writes = s.qualify(n.View.Database, n.View.Name)
	case *sqlparse.RefreshTable:
		writes = s.qualify(n.Table.Database, n.Table.Name)
	case *sqlparse.Delete: // it comes to rest once no row matches
	default:
		return errBadSpec("sql must be a query, INSERT, UPDATE, DELETE, REFRESH TABLE or REFRESH MATERIALIZED VIEW")
	}

	switch {
	case s.File != "" || len(s.Notify) > 0 || s.OncePer != "":
		return errBadSpec("file, notify and once_per need a query")
	case s.OnDelivery != "" && strings.EqualFold(writes, s.table()):
		return errBadSpec("the statement changes %s, so each run would start another", s.table())
	}
	return nil
}

// request returns the statement of a run, which is the same in every attempt.
func (s *Spec) request(run *Run) *planner.Request {
	params := map[string]any{"due_at": run.DueAt, "run_id": run.ID}
	if s.Cron == "" {
		params["period"] = run.Period
	}
	if s.OnDelivery != "" {
		params["source"] = run.Source
	}
	maps.DeleteFunc(params, func(name string, _ any) bool { return !s.uses(name) })

	return &planner.Request{
		SQL: s.SQL, Params: params, Zone: cmp.Or(s.TimeZone, "UTC"), Database: s.Database,
		Key: run.ID, Detached: true,
	}
}
