package access

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Mask replaces the values of a column for its audience. The column's companions become NULL.
type Mask struct {
	Name   string `json:"name,omitempty"` // needed only to tell several masks on one column apart
	Table  Ref    `json:"table"`
	Column Ref    `json:"column"`
	Masking
	Audience

	// PerSource is what a new mask asks Keyed to be. If it is nil, its label decides.
	PerSource *bool `json:"-"`
}

// Masking is how a value is replaced.
type Masking struct {
	Method MaskMethod `json:"method"`
	Length int        `json:"length,omitempty"` // for MaskFirst
	Label  string     `json:"label,omitempty"`  // for MaskHash: hashes under different labels cannot be linked

	// Keyed makes MaskHash hash the key of a person instead of the cell, if it is on a subject column.
	Keyed bool `json:"keyed,omitempty"`
}

// MaskMethod is a kind of Masking. The values are stored.
type MaskMethod string

// The mask methods.
const (
	MaskHash  MaskMethod = "hash"  // a keyed hash, equal for equal values in all tables
	MaskNull  MaskMethod = "null"  // NULL
	MaskYear  MaskMethod = "year"  // January 1 of the value's year
	MaskFirst MaskMethod = "first" // the first Length characters
)

// String returns the masking as it is written after USING.
func (m Masking) String() string {
	if m.Method == MaskFirst {
		return fmt.Sprintf("FIRST(%d)", m.Length)
	}
	if m.Label != "" {
		return "HASH(" + quoteText(m.Label) + ")"
	}
	return strings.ToUpper(string(m.Method))
}

func (m Masking) fits(t schema.Type) bool {
	if m.Label != "" {
		return m.Method == MaskHash
	}

	switch m.Method {
	case MaskYear:
		return t.Kind == schema.Date || t.Kind == schema.Timestamp
	case MaskFirst:
		return m.Length > 0
	}
	return m.Method == MaskHash || m.Method == MaskNull
}

func (m *Mask) key() string { return m.Table.Name + "/" + m.Column.Name + "/" + m.Name }

// mainColumn returns "crp" for crp__text and crp__comparator, and "" for other columns. Unlike schema.Table.Base it
// ignores types: what was a companion still tells of its column after one of them has become something else.
func mainColumn(name string) string {
	base, _ := schema.SplitCompanionName(fold(name))
	return base
}

func (b *partBuilder) applyMasks() error {
	subject := false
	for _, m := range b.policy.masksOn(b.current()) {
		if isClosure(m.Name) {
			b.closeColumn(m)
			continue
		}
		if b.closenessOf(m.Audience) == notApplied || b.hasCloserHash(m) || m.awaitsColumn(b.table) {
			continue
		}
		subject = true

		column, ok := resolve(b.table, m.Table, m.Column)
		if !ok {
			return b.errOutdated("mask")
		}
		b.mask(column, m.Masking, m)
		for _, c := range b.table.Columns {
			if main := mainColumn(c.Name); main == fold(column.Name) || main == fold(m.Column.Name) ||
				column.Type.IsNumeric() && b.lostItsMainColumn(c) {
				b.mask(c, Masking{Method: MaskNull}, m)
			} else if c.ID != column.ID && fold(c.Name) == fold(m.Column.Name) {
				b.mask(c, m.Masking, m) // the owner of an attached table can move the name to another column
			}
		}
	}

	// A column that is gone today cannot be given a mask, and may be an earlier form of a masked one.
	if subject && b.today != b.table {
		for _, c := range b.table.Columns {
			if _, masked := b.part.Masks[c.ID]; !masked && (b.today == nil || b.today.ColumnByID(c.ID) < 0) {
				b.hide(c.ID)
			}
		}
	}
	return nil
}

// hasCloserHash reports whether a HASH gives way to another on its column. All hashes hide equally much, so a study
// keeps its own pseudonyms beside those for PUBLIC or for a member's other study.
func (b *partBuilder) hasCloserHash(m *Mask) bool {
	return m.Method == MaskHash && slices.ContainsFunc(b.policy.masksOn(b.current()), func(o *Mask) bool {
		return o.Method == MaskHash && fold(o.Column.Name) == fold(m.Column.Name) &&
			b.closenessOf(o.Audience) > b.closenessOf(m.Audience)
	})
}

// lostItsMainColumn reports whether c is a companion that an earlier release left behind when its column was
// renamed. It may then belong to any number.
func (b *partBuilder) lostItsMainColumn(c schema.Column) bool {
	main := mainColumn(c.Name)
	return main != "" && b.table.Column(main) < 0
}

// mask adds a masking. Where two meet, the result reveals no more than either.
func (b *partBuilder) mask(c schema.Column, how Masking, rule *Mask) {
	if b.part.Hidden[c.ID] {
		return
	}
	other, ok := b.part.Masks[c.ID]
	if !how.fits(c.Type) || ok && (other.Method != how.Method || other.Label != how.Label) {
		how = Masking{Method: MaskNull}
	} else if ok {
		how.Length = min(how.Length, other.Length)
	}

	b.part.Masks = withEntry(b.part.Masks, c.ID, how)
	if b.explain {
		b.because("column "+c.Name, "masked: "+how.String(), "MASK ON %s (%s) TO %s",
			rule.Table.Name, rule.Column.Name, rule.Audience)
	}
}

// CreateMask adds a mask. Its table and column are given by name.
func (e *Edit) CreateMask(m Mask) error {
	t, err := e.table(m.Table.Name)
	if err != nil {
		return err
	}
	m.Table = Ref{t.ID, t.Name}
	if m.Column, err = columnRef(t, m.Column.Name); err != nil {
		return err
	}
	if m.Audience, err = e.audience(m.Audience); err != nil {
		return err
	}
	if err := schema.ValidateName("mask", m.Name); err != nil && m.Name != "" {
		return err
	}

	if c, _ := columnNamed(t, m.Column.Name); !m.fits(c.Type) {
		return errs.New(errs.Meaning, "bad-mask", "%s cannot mask column %q of type %s", m.Masking, c.Name, c.Type).
			WithHint("use HASH, NULL, FIRST(n) with n of at least 1, or YEAR for dates and timestamps")
	}
	if _, exists := e.policy.masks.get(m.key()); exists {
		return errs.New(errs.Conflict, "mask-exists", "column %q of table %q already has a mask", m.Column.Name,
			t.Name).WithHint("replace it, or give the new mask a name of its own")
	}

	if err := e.chooseForm(&m); err != nil {
		return err
	}
	e.EnsureMaskKey()
	e.policy.masks.set(m.key(), &m)
	return nil
}

// DropMask removes a mask, even if its table no longer exists. name is empty for an unnamed mask.
func (e *Edit) DropMask(name, table, column string) error {
	if err := e.actor.Can(Administer); err != nil {
		return err
	}

	m := Mask{Name: name, Table: Ref{Name: table}, Column: Ref{Name: column}}
	stored, ok := e.policy.masks.get(m.key())
	if !ok {
		return errs.New(errs.NotFound, "unknown-mask", "column %q of table %q has no such mask", column, table).
			WithHint("see SHOW POLICIES")
	}
	e.rememberLabel(stored.Masking)
	e.policy.masks.remove(m.key())
	return nil
}
