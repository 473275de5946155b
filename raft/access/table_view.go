package access

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// TableView is what a principal may read of a table: the cells that at least one of its Parts shows. Under
//
//	GRANT SELECT (site, born, crp) ON labs TO ana
//	CREATE ROW POLICY north ON labs TO ana USING (site IN ('H1', 'H2'))
//	CREATE MASK ON labs (born) TO ana USING YEAR
//
// there is one Part. It hides every column but those three, crp__comparator and crp__text, has one rule in AnyOf, and
// masks born. If ana also becomes a hospital, a second Part shows her own source.
type TableView struct {
	Readable bool
	Refusal  error // why it is not readable
	Parts    []Part
	Hidden   map[uint32]bool    // the columns that no part shows, by ID, including virtual columns
	Masks    map[uint32]Masking // the other columns that are masked, or NULL, in at least some visible rows
	Reasons  []Reason           // set by [Rights.Explain]

	OtherStudies []string // the roles of the user's studies that would show other rows, if they were chosen
}

// Reason names a rule that shaped a TableView.
type Reason struct {
	Subject, Effect, Rule string
	Through               string // the role whose part it shaped, if there are several parts
}

// Refused returns the view of a table that cannot be read.
func Refused(why error) TableView {
	return TableView{Refusal: why, Reasons: []Reason{{Subject: "table", Effect: "denied", Rule: why.Error()}}}
}

// HidesRows reports whether some rows may be invisible.
func (v TableView) HidesRows() bool {
	return v.Readable && !slices.ContainsFunc(v.Parts, Part.HasAllRows)
}

// Whole reports whether every value may be read. Files, totals and statistics are only for those who see it all.
func (v TableView) Whole() bool {
	return v.Readable && !v.HidesRows() && len(v.Hidden)+len(v.Masks) == 0
}

// Covers reports whether v is sure to show every cell that other shows.
func (v TableView) Covers(other TableView) bool {
	return v.Whole() || !slices.ContainsFunc(other.Parts, func(p Part) bool { return !p.isCoveredBy(v.Parts) })
}

// Table returns what the principal may read of a table's current definition.
func (r *Rights) Table(t *schema.Table) TableView { return r.TableAt(t, t, false) }

// SeesInPart reports whether the user reads only a part of a table, whatever the scope of its present credential. That
// holds if it does so with its active roles or with all of them, since SET ROLE sheds no restriction.
func (r *Rights) SeesInPart(t *schema.Table) bool {
	user := *r.ForUpkeep()
	user.principal.Scope = Scope{}
	hasChosen := r.principal.ActiveRoles != nil || r.study != nil
	if view := user.Table(t); view.Readable || !hasChosen {
		return view.Readable && !view.Whole()
	}

	user.principal.ActiveRoles, user.principal.Study = nil, ""
	return r.policy.For(user.principal).SeesInPart(t)
}

// TableAt is Table for an earlier definition. today is the current one, or nil if the table was dropped. past says that
// the principal has chosen an earlier version, which needs History.
func (r *Rights) TableAt(t, today *schema.Table, past bool) TableView {
	return (&viewBuilder{Rights: r, table: t, today: withoutInheritedPast(t, today), past: past}).build()
}

// Explain is Table with Reasons.
func (r *Rights) Explain(t *schema.Table) TableView {
	return (&viewBuilder{Rights: r, table: t, today: t, explain: true}).build()
}

type viewBuilder struct {
	*Rights
	table, today  *schema.Table
	past, explain bool
	unseen        bool // the version is from before the principal's sight last widened
}

// current returns the definition that decides which grants apply. A table that is private today is so in its past too.
func (b *viewBuilder) current() *schema.Table { return cmp.Or(b.today, b.table) }

func (b *viewBuilder) build() TableView {
	parts, err := b.parts()
	if err != nil {
		return Refused(err)
	}
	parts, others := b.chooseStudy(parts)
	view := viewOfParts(b.table, parts)
	view.OtherStudies = others
	return view
}

// OwnSources returns just the part that shows some sources without any row policy, if there is one.
func (v TableView) OwnSources(t *schema.Table) (TableView, bool) {
	at := slices.IndexFunc(v.Parts, func(p Part) bool { return len(p.Sources) > 0 && p.hasWholeDeliveries() })
	if at < 0 {
		return v, false
	}
	return viewOfParts(t, v.Parts[at:at+1]), true
}

// Without returns the view with some more columns hidden, and their companions.
func (v TableView) Without(t *schema.Table, hides func(schema.Column) bool) TableView {
	if !v.Readable || !slices.ContainsFunc(t.Columns, hides) {
		return v
	}
	parts := slices.Clone(v.Parts)
	for i := range parts {
		p := &parts[i]
		p.Hidden, p.Masks = maps.Clone(p.Hidden), maps.Clone(p.Masks)
		for _, c := range t.Columns {
			if base, _ := t.Base(c); hides(c) || base >= 0 && hides(t.Columns[base]) {
				p.Hidden = withEntry(p.Hidden, c.ID, true)
				delete(p.Masks, c.ID)
			}
		}
	}
	return viewOfParts(t, parts)
}

func viewOfParts(t *schema.Table, parts []Part) TableView {
	v := TableView{Readable: true, Parts: parts, Hidden: parts[0].Hidden, Masks: parts[0].Masks}
	if len(parts) > 1 {
		v.Hidden, v.Masks = mergeColumns(t, parts)
	}
	if v.HidesRows() || len(v.Masks) > 0 { // files are partitioned and cut by values that the principal cannot see
		v.Hidden = withEntry(maps.Clone(v.Hidden), schema.VirtualSegmentID, true)
		delete(v.Masks, schema.VirtualSegmentID)
	}

	for _, p := range parts {
		for _, reason := range p.reasons {
			if len(parts) > 1 {
				reason.Through = p.Through
			}
			v.Reasons = append(v.Reasons, reason)
		}
	}
	return v
}

// parts returns at least one part, and none that another covers.
func (b *viewBuilder) parts() (parts []Part, _ error) {
	if err := b.check(Select, b.current(), reach.isAny, ""); err != nil {
		return nil, err
	}

	required, err := b.requiredStudy()
	if err != nil {
		return nil, err
	}

	var refusals []error
	for _, c := range b.chains {
		for _, candidate := range b.partBuilders(c) {
			if !candidate.isThrough(required) {
				continue
			}
			part, err := candidate.build()
			switch {
			case err != nil:
				refusals = append(refusals, err)
			case !part.isCoveredBy(parts):
				parts = append(slices.DeleteFunc(parts, part.covers), part)
			}
		}
	}

	for _, err := range refusals {
		// Leaving out a part because of a broken rule would make results silently incomplete.
		if len(parts) == 0 || errors.Is(err, errMisfit) && !slices.ContainsFunc(parts, Part.isWhole) {
			return nil, err
		}
	}
	if len(parts) == 0 && required.IsStudy() {
		return nil, b.errOutsideStudy(required)
	}
	if len(parts) == 0 {
		return nil, b.errNoColumn()
	}
	return parts, nil
}

func (b *viewBuilder) errNoColumn() error {
	return denied("user %q may read no column of table %q", b.principal.Name, b.table.Name)
}

// mergeColumns returns TableView.Hidden and TableView.Masks.
func mergeColumns(t *schema.Table, parts []Part) (hidden map[uint32]bool, masks map[uint32]Masking) {
	for _, c := range slices.Concat(t.Columns, schema.VirtualColumns()) {
		inClear := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return !p.ShowsInClear(c.ID) })
		lacking := func(p Part) bool {
			return !slices.ContainsFunc(inClear, func(other Part) bool { return other.CoversRows(p) })
		}

		switch {
		case !slices.ContainsFunc(parts, func(p Part) bool { return !p.Hidden[c.ID] }):
			hidden = withEntry(hidden, c.ID, true)
		case slices.ContainsFunc(parts, lacking):
			masks = withEntry(masks, c.ID, Masking{Method: MaskNull})
			for _, p := range parts {
				if how, ok := p.Masks[c.ID]; ok && how.Method != MaskNull && masks[c.ID].Method != MaskHash {
					masks[c.ID] = how
				}
			}
		}
	}
	return hidden, masks
}

// withEntry sets an entry of a map that may be nil.
func withEntry[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = value
	return m
}

// resolve finds the column of a rule: by ID if that still exists, otherwise by name.
func resolve(t *schema.Table, table, column Ref) (schema.Column, bool) {
	if i := t.ColumnByID(column.ID); i >= 0 && t.ID == table.ID {
		return t.Columns[i], true
	}
	return columnNamed(t, column.Name)
}

var errMisfit = errors.New("does not fit the table's columns")

func (b *viewBuilder) errOutdated(rule string) error {
	return denied("a %s on table %q %w", rule, b.table.Name, errMisfit).
		WithHint("ask an administrator to replace it; see SHOW POLICIES")
}

// HasRulesOn reports whether a table has a row policy or a mask.
func (p *Policy) HasRulesOn(t *schema.Table) bool {
	return len(p.rowPoliciesOn(t))+len(p.masksOn(t)) > 0
}

// Protects reports whether a rule keeps some of a table's cells from those who may read its database.
func (p *Policy) Protects(t *schema.Table) bool {
	if t.Private || t.HoldsProtected() || p.HasRulesOn(t) {
		return true
	}

	read := Grant{Right: Select, Table: Ref{t.ID, t.Name}}
	return slices.ContainsFunc([]string{Analyst, Steward}, func(name string) bool {
		role, _ := p.Role(name)
		return slices.ContainsFunc(role.Revoked, read.hasTargetOf)
	})
}
