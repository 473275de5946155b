package protection

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Hospitals send their files to a name. Whichever table takes the name next gets those files, so it gets the subject
// and the protection of the table that has left it.

// vacancy is the body of a record of catalog.VacatedKind, which has the name in lower case.
type vacancy struct {
	Table     uint32          `json:"table"`
	Subject   *tables.Subject `json:"subject,omitempty"`
	Protected bool            `json:"protected,omitempty"`
}

func vacancyOf(t *schema.Table) vacancy {
	return vacancy{t.ID, tables.SubjectOf(t.WithoutCarried()), t.Protected}
}

// leavesNothing reports whether a table gets no hospital's files. Its next namesake is usually another query's result.
func leavesNothing(t *schema.Table) bool {
	return t.IsView() || catalog.IsComputed(t) || isPrivateCopy(t)
}

func isPrivateCopy(t *schema.Table) bool {
	return t.Private && (t.Subject.Hashes != "" || t.CopyOf != "" && !strings.EqualFold(t.CopyOf, t.Name))
}

// Vacate must precede a command by which a table leaves its name. If that fails, the record does no harm.
func Vacate(ctx context.Context, store *access.Store, t *schema.Table, renamed bool) error {
	if leavesNothing(t) {
		return nil
	}
	record := catalog.Record{Kind: catalog.VacatedKind, Name: strings.ToLower(t.Name)}
	if t.HasSubject() || t.Protected || renamed && store.Policy().Protects(t) { // a drop leaves the rules on the name
		body, _ := json.Marshal(vacancyOf(t)) // cannot fail for these types
		record.Body = string(body)
	}
	if old, _ := store.Catalog().Snapshot().Records(record.Kind).Get(record.Name); old == record.Body {
		return nil
	}
	return store.Write(ctx, &catalog.WriteRecords{Put: []catalog.Record{record}})
}

// Inheritance is what a table has got with its name.
type Inheritance struct {
	// RulesOf is the renamed table whose masks and policies it needs too, or nil; see CopyRules.
	RulesOf *schema.Table
	Warning string
}

// InheritedCode is the code of Inheritance.Warning.
const InheritedCode = "protection-inherited"

// vacancyOfName describes the table that has a name or had it last. The result is zero if there is nothing to inherit.
func vacancyOfName(snap *catalog.Snapshot, name string) (v vacancy, _ error) {
	if holder, taken := snap.Table(name); taken && !leavesNothing(holder) {
		return vacancyOf(holder), nil
	}

	body, _ := snap.Records(catalog.VacatedKind).Get(strings.ToLower(name))
	err := storedjson.Decode(body, &v, "the protection of the earlier table %q", name)
	if err == nil && body != "" && v.Table == 0 {
		err = errs.New(errs.Corrupt, "bad-record", "the protection of the earlier table %q names no table", name)
	}
	if err != nil {
		return vacancy{}, errs.As(err).
			WithHint("ask a steward to create the table with CREATE TABLE ... SUBJECT (column) PROTECTED")
	}
	return v, nil
}

// Inherit completes t, whose columns must have IDs, from the table that has a name or had it last.
//
// If the record of that table is damaged, only a table with its own subject and protection may take the name. Vacate
// replaces the record when that table leaves the name in turn.
func Inherit(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table, name string) (in Inheritance, _ error) {
	if t.IsView() {
		return in, nil
	}
	v, err := vacancyOfName(snap, name)
	if errs.Is(err, errs.Corrupt) && t.Protected && t.HasSubject() {
		in.Warning = fmt.Sprintf("the record of the earlier table %s is damaged; if that table was renamed, give this "+
			"one its masks and row policies before you grant it", name)
		return in, nil
	}
	if err != nil || v.Table == 0 || v.Table == t.ID {
		return in, err
	}

	var got []string
	if v.Subject != nil && !t.HasSubject() {
		next := *t
		if tables.SetSubject(&next, *v.Subject, true) == nil && next.Validate() == nil {
			t.Subject = next.Subject
			got = append(got, "its subject")
		}
	}
	if v.Protected && !t.Protected {
		t.SetProtected(true)
		got = append(got, "its protection")
	}
	if earlier := predecessor(snap, policy, v.Table); earlier != nil && lacksRules(policy, earlier, t) {
		in.RulesOf = earlier
	}

	switch {
	case v.Subject != nil && !t.HasSubject():
		in.Warning = fmt.Sprintf("the earlier table %s had the subject %s, which does not fit this one; erasures and "+
			"opt-outs need ALTER TABLE %[1]s SET SUBJECT (column)", name, v.Subject.Column)
	case len(got) > 0:
		in.Warning = fmt.Sprintf("with the name of the earlier table %s, this one gets %s", name,
			strings.Join(got, " and "))
	}
	return in, nil
}

// Recall gives a table from a backup the subject and the protection with which its name was left. A damaged record
// must not stop a restore, so Recall then protects the table, and returns the error for the restore's report.
func Recall(newest *catalog.Snapshot, t *schema.Table) error {
	namesake := *t
	namesake.ID = 0
	_, err := Inherit(newest, new(access.Cache).Policy(newest), &namesake, t.Name)
	if err != nil {
		namesake.SetProtected(true)
	}
	t.Traits = namesake.Traits
	return err
}

// predecessor returns a table under its last name, which has its rules even after it was dropped and purged.
func predecessor(snap *catalog.Snapshot, policy *access.Policy, id uint32) *schema.Table {
	t, ok := snap.LastDefinition(id)
	if !ok {
		t = &schema.Table{ID: id}
	}
	if bare := (&schema.Table{ID: id, Name: t.Name}); !policy.Protects(bare) {
		return nil
	}
	return t
}

// lacksRules reports whether t has none, and is enough like an earlier table for its rules to be meant for it.
func lacksRules(policy *access.Policy, earlier, t *schema.Table) bool {
	ruled := slices.Concat(policy.RuleColumns(earlier))
	fits := func(name string) bool { return t.Column(name) >= 0 || strings.HasPrefix(name, "_") }
	return !strings.EqualFold(earlier.Name, t.Name) && !policy.HasRules(t.Name) && !t.Private &&
		(len(ruled) == 0 || slices.ContainsFunc(ruled, fits))
}

// CopyRules gives a table the masks, policies and revocations of another. A new table gets its ID for that, and has
// the rules from its first moment.
func CopyRules(ctx context.Context, store *access.Store, from, to *schema.Table) error {
	if to.ID == 0 {
		snap := store.Catalog().Snapshot()
		if _, err := snap.Define(to, 0); err != nil {
			return err
		}
		to.ID = tableid.Spread(snap)
	}
	return store.Update(ctx, func(e *access.Edit) error {
		e.CopyRules(from, to)
		return nil
	})
}
