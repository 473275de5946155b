package study

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/node/dictionary"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

const maxExtracts = 50 // of one study

// Extract is a study's rows as they were at one time.
type Extract struct {
	Name       string    `json:"name"`
	KeptAt     time.Time `json:"kept_at"`
	By         string    `json:"by"`
	Definition Spec      `json:"definition"`
	Parts      []Part    `json:"parts"`

	Dictionary []dictionary.Table `json:"dictionary,omitempty"`
	Changed    string             `json:"changed,omitempty"` // how it differs from what was kept
	Closed     bool               `json:"closed,omitempty"`  // by narrowing the study
}

// Part is one table of an extract, and one file of its download.
type Part struct {
	File  string `json:"file"`
	Table string `json:"table"`
	Rows  int64  `json:"rows"`
	Hash  string `json:"hash,omitempty"` // of its columns and values as they were kept
	// SHA256 is that of the file as it was kept. Only the extracts of releases before 0.7 store it; the download of
	// any other has it while the part is unchanged.
	SHA256 string `json:"sha256,omitempty"`

	RowsNow   *int64 `json:"rows_now,omitempty"`
	SHA256Now string `json:"sha256_now,omitempty"` // in a download
}

func (o opened) checkMember() error {
	if !o.isRunning() || !o.isMemberOf(o.Approved) {
		return errDenied("only the members of an approved study have its extracts, and only until its end")
	}
	return nil
}

// asMember returns a study, and a context with the rights of its role alone: a member may have others.
func (s Studies) asMember(ctx context.Context, name string) (opened, context.Context, error) {
	o, err := s.open(ctx, name)
	if err != nil {
		return o, nil, err
	}
	return o, access.WithPrincipal(ctx, access.StudyPrincipal(o.Rights.Principal().Name, o.database())), o.checkMember()
}

func (o opened) extracts() (list []Extract, _ error) {
	for key := range o.Snap.Records(catalog.ExtractKind).Prefix(o.Name + "/") {
		e, err := o.extract(strings.TrimPrefix(key, o.Name+"/"))
		if err != nil {
			return nil, err
		}
		list = append(list, e)
	}
	return list, nil
}

func (o opened) extract(name string) (e Extract, _ error) {
	if err := checkName(strings.ToLower(name)); err != nil {
		return e, err
	}
	body, exists := o.Snap.Records(catalog.ExtractKind).Get(o.Name + "/" + strings.ToLower(name))
	if !exists {
		return e, errs.New(errs.NotFound, "unknown-extract", "study %q has no extract %.70q", o.Name, name)
	}
	if err := storedjson.Decode(body, &e, "extract %q of study %q", name, o.Name); err != nil {
		return Extract{}, errs.As(err).WithHint("remove the extract")
	}
	return e, nil
}

func (o opened) checkNewExtract(name string) error {
	all, err := o.extracts()
	if err != nil {
		return err
	}
	if _, err := o.extract(name); err == nil || len(all) >= maxExtracts {
		return errs.New(errs.Conflict, "extract-exists", "a study keeps up to %d extracts, each under its own name",
			maxExtracts).WithHint("choose another name than %q, or remove one", name)
	}
	return checkName(name)
}

// extractFromTables finds the parts of an extract whose record is damaged, by the names of their tables.
func (o opened) extractFromTables(name string) Extract {
	// The names of the tables of "a_b" begin like those of "a", so the parts of intact extracts must be spared.
	ofOthers := map[string]bool{}
	for key := range o.Snap.Records(catalog.ExtractKind).Prefix(o.Name + "/") {
		other, _ := o.extract(strings.TrimPrefix(key, o.Name+"/")) // a damaged extract has no parts
		for _, part := range other.Parts {
			ofOthers[part.Table] = true
		}
	}

	e, prefix := Extract{Name: name}, o.database()+".extract_"+name+"_"
	for _, t := range o.Snap.DefinitionsIn(o.database()) {
		if access.IsKeptByStudy(t) && strings.HasPrefix(t.Name, prefix) && !ofOthers[t.Name] {
			e.Parts = append(e.Parts, Part{Table: t.Name})
		}
	}
	return e
}

// unfinished returns the tables of an extract that is being made, or was when a node stopped.
func (o opened) unfinished(name string) (e Extract) {
	role := o.Rights.Policy().StudyOf(o.database())
	for _, t := range o.Snap.DefinitionsIn(o.database()) {
		if role == nil || !access.IsKeptByStudy(t) || !strings.HasPrefix(t.Name, o.database()+".extract_"+name+"_") {
			continue
		}
		if _, recorded := role.Study.Extracts[t.ID]; !recorded {
			e.Parts = append(e.Parts, Part{Table: t.Name})
		}
	}
	return e
}

func (o opened) checkNotBegun(name string) error {
	if len(o.unfinished(name).Parts) > 0 {
		return errs.New(errs.Conflict, "extract-exists", "extract %q is being made, or was interrupted", name).
			WithHint("wait, choose another name, or run: assay study extract remove %s %s", o.Name, name)
	}
	return nil
}

// checkWhole refuses an extract that would lack a part of its definition.
func (o opened) checkWhole() error {
	if lost := o.lost(); len(lost) > 0 {
		return errDenied("study %q can no longer read %s", o.Name, listed(lost)).
			WithHint("after a table was rebuilt or a column retyped, a steward must approve the study again")
	}
	return nil
}

// checkOpen refuses an extract of which narrowing the study has closed a part.
func (o opened) checkOpen(e Extract) error {
	for _, part := range e.Parts {
		if t, ok := o.Snap.Table(part.Table); ok && o.Rights.Policy().IsOutgrown(t) {
			return errs.New(errs.Denied, "study-narrowed",
				"extract %q is closed, because it contains more than its study has been narrowed to", e.Name).
				WithHint("keep a new extract, or have the wider study approved again")
		}
	}
	return nil
}

func (s Studies) dropParts(ctx context.Context, e Extract) {
	for _, part := range e.Parts {
		s.dropTables(ctx, part.Table)
	}
}

// Extracts lists a study's extracts, with what they have lost.
func (s Studies) Extracts(ctx context.Context, study string) ([]Extract, error) {
	o, role, err := s.asMember(ctx, study)
	if err != nil {
		return nil, err
	}
	list, err := o.extracts()
	if err != nil {
		return nil, err
	}
	for i, e := range list {
		if closed := errs.As(o.checkOpen(e)); closed != nil {
			list[i].Changed, list[i].Closed = closed.Detail, true
			continue
		}
		for j, part := range e.Parts {
			rows, err := s.rowsOf(role, part)
			if err != nil && !errs.Is(err, errs.NotFound) {
				return nil, withoutSQL(err)
			}
			e.Parts[j].RowsNow = &rows
		}
		list[i].describeChange()
	}
	return list, nil
}

func (s Studies) rowsOf(role context.Context, part Part) (int64, error) {
	rows, _, err := s.Run.Rows(role, &planner.Request{SQL: "SELECT COUNT(*) FROM " + part.Table, ReadOnly: true})
	if err != nil {
		return 0, err
	}
	return rows[0][0].I, nil
}

func (e *Extract) describeChange() {
	var changes []string
	for _, p := range e.Parts {
		if *p.RowsNow != p.Rows || cmp.Or(p.SHA256Now, p.SHA256) != p.SHA256 {
			changes = append(changes, fmt.Sprintf("%s has %d of its %d rows", p.File, *p.RowsNow, p.Rows))
		}
	}
	if len(changes) > 0 {
		e.Changed = strings.Join(changes, ", and ") +
			": since it was kept, a patient has opted out or was erased, or the study has lost a hospital or a period"
	}
}

// RemoveExtract deletes an extract, for the study's applicant or a steward.
func (s Studies) RemoveExtract(ctx context.Context, study, name string) error {
	var e Extract
	err := s.update(ctx, study, func(c *change) (err error) {
		if !c.mayEdit() {
			return errDenied("only a study's applicant or a steward can remove an extract")
		}
		if e = c.unfinished(strings.ToLower(name)); len(e.Parts) > 0 {
			return nil
		}
		e, err = c.extract(name)
		if errs.Is(err, errs.Corrupt) {
			e, err = c.extractFromTables(strings.ToLower(name)), nil
		}
		c.records = []catalog.Record{{Kind: catalog.ExtractKind, Name: c.Name + "/" + e.Name}}
		return err
	})
	if err == nil {
		s.dropParts(ctx, e)
	}
	return err
}
