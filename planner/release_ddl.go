package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/release"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// release runs CREATE RELEASE or ALTER RELEASE, or previews it.
func (d *ddlHandler) release(n *sqlparse.Release) (*Result, error) {
	s := d.exec
	s.footprint.addName(n.Table.Name)
	return d.untilCommitted(func() (*Result, error) {
		r := &releaseRun{exec: s, stmt: n}
		prepare := r.prepareAlter
		if n.Query != nil {
			prepare = r.prepareCreate
		}
		if err := prepare(); err != nil {
			return nil, s.withPosition(err, n.Table.Pos, 0)
		}

		if err := s.asOwnerOf(&r.table, r.state.Definition, r.text, r.compute); err != nil {
			return nil, err
		}
		return r.result(), nil
	})
}

func (r *releaseRun) prepareCreate() (err error) {
	s, n := r.exec, r.stmt
	_, isTable := s.snap.Table(n.Table.Name)
	if _, isView := s.snap.View(n.Table.Name); isTable || isView {
		return s.errorf(n.Table.Pos, errs.Conflict, "table-exists", 1050, "%q already exists", n.Table.Name)
	}
	if len(s.needs.Variables) > 0 {
		return errs.New(errs.Meaning, "bad-release", "a release cannot read a session's variables")
	}

	r.table, err = tables.New(n.Table.Name)
	if err = cmp.Or(saved.CanDefine(s.guard.Rights()), err); err != nil {
		return err
	}
	r.table.Traits = schema.Traits{Database: n.Table.Database, Private: true, Release: true}
	if r.table.Owner, err = s.nextOwner(nil); err != nil {
		return err
	}
	r.text, r.query = s.req.SQL, n.Query
	r.state.Definition = summary.Definition{Query: n.Text, Zone: s.req.Zone, Database: s.req.CurrentDatabase()}
	r.state.Rule = cmp.Or(n.Rule, release.DefaultRule)

	for i, name := range slices.Concat(n.Excluding, n.Only) {
		list, _, err := s.newBinder().FindTable(name.Name, name.Pos)
		if err != nil {
			return err
		}
		r.state.Lists = append(r.state.Lists, summary.List{ID: list.ID, Name: list.Name, Only: i >= len(n.Excluding)})
	}
	return nil
}

func (r *releaseRun) prepareAlter() error {
	s := r.exec
	t, err := s.findRelease(r.stmt.Table)
	if err != nil {
		return err
	}
	if err := cmp.Or(checkReleaseOwner(s.guard.Rights(), t), s.guard.Rights().CanOn(access.Load, t)); err != nil {
		return err
	}

	r.table = *t
	if r.state, err = summary.LoadRelease(s.snap, t); err != nil {
		return err
	}
	r.text = r.state.Query
	r.query, err = parseStoredQuery(t, r.text)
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
