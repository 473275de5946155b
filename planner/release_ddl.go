package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/release"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// release runs CREATE RELEASE or ALTER RELEASE, or previews it.
func (d *ddlHandler) release(n *sqlparse.Release) (*Result, error) {
	s := d.exec
	s.footprint.addName(n.Table.Name)
	return d.untilCommitted(func() (*Result, error) {
		r := &release.Run{Stmt: n, Noise: s.req.TestNoise}
		prepare := s.prepareAlterRelease
		if n.Query != nil {
			prepare = s.prepareCreateRelease
		}
		if err := prepare(r); err != nil {
			return nil, s.withPosition(err, n.Table.Pos, 0)
		}

		text := r.State.Query
		if n.Query != nil {
			text = s.req.SQL
		}
		err := s.storeAsOwner(&r.Table, r.State.Definition, text, func(p *store.Path) error {
			defer s.warnOfMissingDeliveries()
			return r.Compute(s.ctx, p)
		})
		if err != nil {
			return nil, err
		}
		return s.releaseResult(r), nil
	})
}

func (s *execution) releaseResult(r *release.Run) *Result {
	s.footprint.Subjects = append([]string{r.Table.Name}, r.Counted...) // the audit log keeps no literals
	tally := r.Tally
	if r.Stmt.Preview {
		names := []string{"cells", "hidden_at_least", "hidden_at_most"}
		return s.constantResult(countsRow(names, tally.Cells, tally.HiddenAtLeast, tally.HiddenAtMost))
	}

	if r.Stmt.Replace {
		s.addWarning(Warning{Code: "release-replaced", Message: "readers can compare these counts with the earlier " +
			"ones; each replacement tells them more about the exact counts, and about who was added or removed"})
	}
	if r.Stmt.Query != nil && r.Index != 0 && s.guard.Rights().Policy().HasUsers() {
		s.addWarning(Warning{Code: "private-table", Message: fmt.Sprintf("release %s hides %d of %s, and is private; "+
			"an administrator can share it with GRANT SELECT ON %[1]s TO name",
			r.Table.Name, tally.Hidden, plural.Count(tally.Cells, "cell"))})
	}

	shown := tally.Cells - tally.Hidden
	s.footprint.changedRows = &shown
	res := s.constantResult(countsRow([]string{"cells", "shown", "hidden"}, tally.Cells, shown, tally.Hidden))
	res.CatalogIndex, res.Changed = r.Index, r.Index != 0
	return res
}

func (s *execution) prepareCreateRelease(r *release.Run) (err error) {
	n := r.Stmt
	_, isTable := s.snap.Table(n.Table.Name)
	if _, isView := s.snap.View(n.Table.Name); isTable || isView {
		return s.errorf(n.Table.Pos, errs.Conflict, "table-exists", 1050, "%q already exists", n.Table.Name)
	}
	if len(s.needs.Variables) > 0 {
		return errs.New(errs.Meaning, "bad-release", "a release cannot read a session's variables")
	}

	r.Table, err = tables.New(n.Table.Name)
	if err = cmp.Or(saved.CanDefine(s.guard.Rights()), err); err != nil {
		return err
	}
	r.Table.Traits = schema.Traits{Database: n.Table.Database, Private: true, Release: true}
	if r.Table.Owner, err = s.nextOwner(nil); err != nil {
		return err
	}
	r.Query = n.Query
	r.State.Definition = summary.Definition{
		Query: sqlparse.WithAccepted(n.Text, s.acceptedCodes()), Zone: s.req.Zone, Database: s.req.CurrentDatabase(),
	}
	s.recordStudy(&r.Table, r.State.Definition, false)
	s.warnOfSessionCollation() // a release cannot group under one
	r.State.Rule = cmp.Or(n.Rule, release.DefaultRule)

	for i, name := range slices.Concat(n.Excluding, n.Only) {
		list, _, err := s.newBinder().FindTable(name.Name, name.Pos)
		if err == nil && s.optOuts != nil {
			err = s.optOuts.CheckListOfRelease(s.ctx, s.snap, list)
		}
		if err != nil {
			return err
		}
		r.State.Lists = append(r.State.Lists, summary.List{ID: list.ID, Name: list.Name, Only: i >= len(n.Excluding)})
	}
	return nil
}

func (s *execution) prepareAlterRelease(r *release.Run) error {
	t, err := s.findRelease(r.Stmt.Table)
	if err != nil {
		return err
	}
	if err := cmp.Or(checkReleaseOwner(s.guard.Rights(), t), s.guard.Rights().CanOn(access.Load, t)); err != nil {
		return err
	}

	r.Table = *t
	if r.State, err = summary.LoadRelease(s.snap, t); err != nil {
		return err
	}
	r.Query, err = parseStoredQuery(t, r.State.Query)
	return err
}

// checkReleaseOwner guards the query, the number of hidden cells, and new draws of the noise. Managing the release is
// not enough, since its readers may manage the database that it is in.
func checkReleaseOwner(rights *access.Rights, t *schema.Table) error {
	if err := rights.CanOn(access.Manage, t); err != nil || actsForOwner(rights, t) {
		return err
	}
	return errs.New(errs.Denied, "access-denied", "only its owner or an administrator can change release %q or see "+
		"its definition", t.Name).
		WithHint("an administrator can hand it over with %s", saved.ObjectOf(rights.Policy(), t).AlterOwner("name"))
}

func (s *execution) findRelease(name sqlparse.TableName) (*schema.Table, error) {
	t, _, err := s.newBinder().FindTable(name.Name, name.Pos)
	if err == nil && !t.Release {
		return nil, s.errorf(name.Pos, errs.Meaning, "not-a-release", 1347, "%q is not a release", name.Name)
	}
	return t, err
}

func (d *ddlHandler) dropRelease(n *sqlparse.DropTable) (*Result, error) {
	if _, err := d.exec.findRelease(n.Tables[0]); err != nil && !errs.Is(err, errs.NotFound) {
		return nil, err
	}
	return d.dropTable(n)
}

// showRelease answers SHOW CREATE RELEASE.
func (h *showHandler) showRelease(t *schema.Table) (*logical.Values, error) {
	state, err := summary.LoadRelease(h.snap, t)
	if err = cmp.Or(checkReleaseOwner(h.guard.Rights(), t), err); err != nil {
		return nil, err
	}

	text := fmt.Sprintf("CREATE RELEASE `%s` RULE %s", t.LocalName(), strings.ToUpper(state.Rule))
	for _, list := range state.Lists {
		clause := "EXCLUDING"
		if list.Only {
			clause = "ONLY"
		}
		named := schema.Table{Name: list.Name, Traits: schema.Traits{Database: h.snap.DatabaseOf(list.Name)}}
		text += fmt.Sprintf(" %s `%s`.`%s`", clause, named.DatabaseName(), named.LocalName())
	}
	if len(state.Periods) == 0 {
		text += " DEFERRED"
	} else if state.ByPeriod {
		text += " FOR PERIOD " + quoteTexts(state.Periods)
	}
	return textTable([]string{"Release", "Create Release"}, []string{t.LocalName(), text + " AS " + state.Query}), nil
}

// warnOfReleases runs for a cached result too. It names no table, because the reader may know only a view or endpoint.
func (s *execution) warnOfReleases() {
	for _, scan := range s.footprint.read.scans {
		if scan.Table.Release {
			s.warnOnce(Warning{Code: "protected-counts", Message: "the counts of a release are approximate, and " +
				"small ones are left out: an absent row does not mean zero, and rows do not add up to their total"})
		}
	}
}
