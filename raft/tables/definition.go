package tables

import (
	"cmp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// New returns an empty table with the default codec. It fails if the name is reserved for a system table.
func New(name string) (schema.Table, error) {
	return schema.Table{Name: name, Codec: schema.CodecZstd}, schema.CheckReserved(name)
}

// AddPartitionKey appends a column or a transform, such as "month(collected_at)", to the partition key. The columns of
// t must already have IDs.
func AddPartitionKey(t *schema.Table, text string) error {
	key, err := schema.ParseTransform(t, text)
	if err != nil {
		return err
	}

	t.PartitionBy = append(t.PartitionBy, key)
	return nil
}

// Definition is the desired state of a table. Zero fields leave the table unchanged; an empty but non-nil key clears
// it.
type Definition struct {
	Columns     []schema.Column // all existing columns in order, then any new ones; IDs are ignored
	PartitionBy []string
	SortBy      []string
	Codec       schema.Codec
	Policy      *Policy
	Reference   *bool
	Inferred    *bool

	ColumnTraits map[string]schema.ColumnTraits // by column

	Key           *Key
	Subject       *Subject
	NoSubject     bool // see SetNoSubject
	Protected     *bool
	Administrator bool // the author may replace a subject, and end protection

	// Complete, unless nil, gets the result of Apply before Put proposes it.
	Complete func(*schema.Table) error

	Private bool   // only a new table can be made private
	Owner   string // of a new private table
}

// Policy is a schema evolution policy in the text form of schema.ParsePolicy.
type Policy struct{ Columns, Widen string }

// Apply updates t to match the definition and validates the result. t may be a shallow copy of a table in a snapshot:
// its slices are replaced, not modified.
func (d *Definition) Apply(t *schema.Table) error {
	if d.Private && !t.Private {
		if len(t.Columns) > 0 {
			return errs.New(errs.Conflict, "table-exists", "table %q exists and cannot become private", t.Name)
		}
		t.Private, t.Owner = true, d.Owner
	}
	if d.Inferred != nil { // before the policy, whose defaults depend on it
		t.Inferred = *d.Inferred
	}

	if err := d.applyColumns(t); err != nil {
		return err
	}
	if err := d.applyColumnTraits(t); err != nil {
		return err
	}
	if err := d.applyPolicy(t); err != nil {
		return err
	}
	if err := d.applyKeys(t); err != nil {
		return err
	}

	if d.Key != nil {
		if err := SetKey(t, *d.Key); err != nil {
			return err
		}
	}
	if d.Subject != nil {
		if err := SetSubject(t, *d.Subject, d.Administrator); err != nil {
			return err
		}
	}
	if d.Protected != nil {
		if err := SetProtected(t, *d.Protected, d.Administrator); err != nil {
			return err
		}
	}
	if d.Reference != nil {
		t.Reference = *d.Reference
	}
	if d.NoSubject {
		if err := SetNoSubject(t); err != nil {
			return err
		}
	}
	t.Codec = cmp.Or(d.Codec, t.Codec)
	return t.Validate()
}

// applyColumns assigns new columns the IDs that the catalog would, because keys refer to columns by ID.
func (d *Definition) applyColumns(t *schema.Table) error {
	if len(d.Columns) == 0 && len(t.Columns) == 0 {
		return errs.New(errs.Meaning, "no-columns", "a new table needs columns").
			WithHint("or load a file into the table to infer its columns")
	}
	known := t.WithoutCarried().Columns
	if len(d.Columns) > 0 && len(d.Columns) < len(known) {
		return errs.New(errs.Conflict, "column-removed",
			"columns cannot be removed: table %q has %d, but the request lists %d",
			t.Name, len(known), len(d.Columns))
	}

	columns, next := slices.Clone(t.Columns), max(1, t.NextColumn)
	for i, c := range d.Columns {
		if i < len(known) {
			if !strings.EqualFold(known[i].Name, c.Name) || known[i].Type != c.Type {
				return errs.New(errs.Conflict, "column-changed",
					"column %d of table %q is %s %s and cannot become %s %s",
					i+1, t.Name, known[i].Name, known[i].Type, c.Name, c.Type)
			}
			continue
		}
		columns = append(columns, schema.Column{ID: next, Name: c.Name, Type: c.Type})
		next++
	}
	t.Columns, t.NextColumn = columns, next
	return nil
}

func (d *Definition) applyPolicy(t *schema.Table) error {
	if d.Policy == nil {
		return nil
	}

	policy, err := schema.ParsePolicy(d.Policy.Columns, d.Policy.Widen)
	if err != nil {
		return err
	}

	// A client that sends the effective policy back must not turn defaults into explicit settings.
	if policy != t.EffectivePolicy() {
		t.Policy = policy
	}
	return nil
}

func (d *Definition) applyKeys(t *schema.Table) error {
	if d.PartitionBy != nil {
		t.PartitionBy = nil
	}
	for _, text := range d.PartitionBy {
		if err := AddPartitionKey(t, text); err != nil {
			return err
		}
	}

	if d.SortBy != nil {
		t.SortBy = nil
	}
	for _, name := range d.SortBy {
		i := t.Column(name)
		if i < 0 {
			return errs.New(errs.Meaning, "unknown-column", "sort_by refers to unknown column %q", name)
		}
		t.SortBy = append(t.SortBy, t.Columns[i].ID)
	}
	return nil
}
