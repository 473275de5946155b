package study

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Nothing records from which columns and periods a member's table was computed. So a study that loses a table, a
// column, a test, a period or its criteria closes the tables that it has made from patients' rows. Extracts know their
// definition and their periods, and are closed only if they must be. Hospitals leave row by row; see storeTerms.

// narrow takes from the role what the approved revision no longer names. It grants nothing: a name may have passed to
// another column since the approval.
func (c *change) narrow() error {
	c.terms.Tests = c.testsOf(&c.Approved.Spec, c.terms.Tests)
	return c.edit.KeepColumns(c.database(), func(table, column uint32) bool {
		t, ok := c.Snap.TableByID(table)
		return ok && slices.ContainsFunc(c.Approved.Tables, func(asked Table) bool {
			at := t.ColumnByID(column)
			isRead := asked.Name == t.Name && len(asked.Columns) > 0 // see Spec.within
			return isRead && (at < 0 || slices.Contains(asked.Columns, t.Columns[at].Name))
		})
	})
}

// coversExtract reports whether s shows all that other does in the periods and hospitals that both have.
func (s *Spec) coversExtract(other *Spec) bool {
	return s.coversTables(other) && (s.Cohort == nil || s.criteria() == other.criteria())
}

// coversCopies is coversExtract for tables whose rows cannot be told apart by period.
func (s *Spec) coversCopies(other *Spec) bool {
	return s.coversExtract(other) && s.span().Covers(other.span())
}

// closeOutgrown closes the tables that may exceed the next definition, and opens those that it covers again. It must
// run before that definition is put in force.
func (c *change) closeOutgrown(next *Spec) {
	if c.Approved == nil {
		return
	}
	before := c.Rights.Policy().OutgrownIn(c.terms.Ref())
	list := slices.DeleteFunc(slices.Clone(before), func(o access.Outgrown) bool {
		var under Spec
		return storedjson.Decode(string(o.Under), &under, "a definition") == nil && next.coversCopies(&under)
	})

	if present := c.underTodaysNames(); !next.coversCopies(present) {
		spared := map[string]bool{}
		extracts, _ := c.extracts() // with a damaged record, none is spared
		for _, e := range extracts {
			for _, part := range e.Parts {
				spared[part.Table] = next.coversExtract(present) || next.coversExtract(&e.Definition)
			}
		}
		list = c.withClosed(list, present, func(t *schema.Table) bool { return !spared[t.Name] })
	}
	if marshal(list) != marshal(before) {
		c.setOutgrown(list)
	}
}

// withClosed adds the study's copies of patients' rows that pass a test. A dropped one could be brought back.
func (c *change) withClosed(list []access.Outgrown, under *Spec, test func(*schema.Table) bool) []access.Outgrown {
	closed := access.Outgrown{Under: json.RawMessage(marshal(under))}
	for _, t := range slices.Concat(c.Snap.DefinitionsIn(c.database()), c.Snap.DroppedTables()) {
		isCopy := t.Database == c.database() && t.FromProtected && !t.Release
		isCohort := t.Reference && access.IsKeptByStudy(t)
		if isCopy && !isCohort && test(t) {
			closed.Tables = append(closed.Tables, t.ID)
		}
	}
	if len(closed.Tables) == 0 {
		return list
	}
	return append(slices.Clip(list), closed)
}

func (c *change) setOutgrown(list []access.Outgrown) {
	c.edit.SetOutgrown(c.terms.Ref(), list)
	// Nodes notice only a change of the role. Begin just orders the studies, so a nanosecond makes no other difference.
	c.terms.Begin = c.terms.Begin.Add(time.Nanosecond)
}

// underTodaysNames returns the approved definition as the role's grants have followed renames since the approval.
func (o opened) underTodaysNames() *Spec {
	spec := o.Approved.Spec
	spec.Tables = slices.Clone(spec.Tables)
	for i, asked := range spec.Tables {
		t, grant := o.grantFor(asked)
		if t == nil {
			continue
		}
		spec.Tables[i].Name, spec.Tables[i].Columns = t.Name, slices.Clone(asked.Columns)
		for _, granted := range grant.Columns {
			was, is := slices.Index(asked.Columns, granted.Name), t.ColumnByID(granted.ID)
			if was >= 0 && is >= 0 {
				spec.Tables[i].Columns[was] = t.Columns[is].Name
			}
		}
	}
	return &spec
}

// grantFor returns the table that the approval has granted for an entry of its definition, or nil if that is gone.
func (o opened) grantFor(asked Table) (found *schema.Table, grant access.Grant) {
	role := o.Rights.Policy().StudyOf(o.database())
	if role == nil {
		return nil, grant
	}
	for _, g := range role.Grants {
		t, exists := o.Snap.TableByID(g.Table.ID)
		if !exists || len(g.Columns) == 0 {
			continue
		}
		if t.Name == asked.Name {
			return t, g
		}

		// A grant follows its table to a new name, which the definition does not have, and keeps its columns' names.
		var columns []string
		for _, c := range g.Columns {
			columns = append(columns, c.Name)
		}
		if _, isAnother := o.Approved.table(t.Name); !isAnother && containsAll(columns, asked.Columns) {
			found, grant = t, g
		}
	}
	return found, grant
}

// lost lists the approved tables and columns that the role no longer reads, as after a retype or a rebuild.
func (o opened) lost() (names []string) {
	role := o.Rights.Policy().For(access.StudyPrincipal("", o.database()))
	for _, asked := range o.underTodaysNames().Tables {
		t, exists := o.Snap.Table(asked.Name)
		if !exists || !role.Table(t).Readable {
			names = append(names, asked.Name)
			continue
		}
		hidden := role.Table(t).Hidden
		for _, column := range asked.Columns {
			if at := t.Column(column); at < 0 || hidden[t.Columns[at].ID] {
				names = append(names, t.Name+"."+column)
			}
		}
	}
	return names
}

// closedTables lists the tables that narrowing has closed, as far as the caller may know of them.
func (o opened) closedTables() (names []string) {
	policy := o.Rights.Policy()
	if len(policy.OutgrownIn(policy.StudyRefOf(o.database()))) == 0 {
		return nil
	}
	for _, t := range o.Snap.DefinitionsIn(o.database()) {
		if policy.IsOutgrown(t) && (o.isSteward() || o.Rights.SeesTable(t)) {
			names = append(names, t.Name)
		}
	}
	return names
}
