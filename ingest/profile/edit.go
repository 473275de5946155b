package profile

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RecordEdit is a source's record as a person wants it. A mapping or headers that it leaves out stay as they are.
type RecordEdit struct {
	SourceRecord
	Table  *schema.Table
	Source string
	MayMap func() error // is asked if the mapping changes
}

// Edit checks all of an edit, and then saves it.
func (rs Records) Edit(ctx context.Context, e RecordEdit) error {
	snap := rs.Receipts.Snapshot()
	before, err := rs.Get(ctx, snap, e.Table, e.Source)
	stored, old, damage := recordDocumentOf(snap, e.Table, e.Source)
	if damage != nil { // the edit replaces the damaged habits, and is checked against the mapping alone
		before.Mapping, err = MappingFor(snap, e.Table, e.Source)
	}
	if err != nil {
		return err
	}
	if e.Version != "" && e.Version != before.Version {
		return catalog.ErrDefinitionChanged("the source's record")
	}

	remaps := e.Mapping != nil && (before.Mapping == nil || e.Mapping.Encode() != before.Mapping.Encode())
	if remaps {
		err := cmp.Or(e.MayMap(), e.Mapping.validate(rs.CheckOptions), e.Mapping.Tests.CheckAgainst(snap, e.Table))
		if err != nil {
			return err
		}
	}
	notation, err := e.notation(before)
	if err := cmp.Or(e.checkOptions(before, rs.CheckOptions), err, e.checkHeaders(before)); err != nil {
		return err
	}

	// The habits go first, because their command fails if another edit has won.
	doc := recordDocument{Habits: receipt.Habits{Options: e.Options, Notation: notation}, Edit: schema.NewID().String()}
	doc.Record = stored.Record
	if err = rs.saveRecordDocument(ctx, e.Table, e.Source, old, doc); err == nil && remaps {
		mapping := catalog.Document{Kind: MappingKind, Table: e.Table.ID, Name: e.Source, Body: e.Mapping.Encode()}
		err = rs.putDocument(ctx, mapping)
	}
	if err == nil && e.Headers != nil && len(e.Headers) < len(before.Headers) {
		err = rs.putDocument(ctx, catalog.Document{Kind: RememberedKind, Table: e.Table.ID, Name: e.Source})
	}
	return err
}

func (e *RecordEdit) checkOptions(before SourceRecord, checkValues OptionCheck) error {
	mapped := cmp.Or(e.Mapping, before.Mapping, &Mapping{}).Options
	for name, value := range e.Options {
		isNotation := name == "thousands" && value != "" && !strings.EqualFold(value, "none")
		if isNotation || !isRecorded(name) && name != MissingKey {
			return errs.New(errs.Invalid, "bad-source-record", "a record cannot hold the option %q", name).
				WithHint("it applies %s, %s=none; numbers and dates go under notation",
					MissingKey, strings.Join(recalledOptions, ", "))
		}
		if value != before.Options[name] && mapped[name] != "" && value != mapped[name] {
			return errOverruled(name, mapped[name])
		}
	}
	if exports := e.Options["exports"]; Rolls(exports) && exports != before.Options["exports"] && !e.Table.HasKey() {
		return tables.ErrNoKey(e.Table.Name, "exports="+exports)
	}
	_, badCharset := source.ParseCharset(e.Options["encoding"])
	return cmp.Or(checkValues(e.Options), badCharset)
}

// errOverruled refuses an edit that would have no effect.
func errOverruled(option, value string) error {
	return errs.New(errs.Invalid, "bad-source-record", "the source's mapping says %s=%s, which comes first",
		option, value).WithHint("have a steward change the mapping; until then, send %s= with each file", option)
}

// notation returns the edit's notation as it is stored. What differs from before is declared.
func (e *RecordEdit) notation(before SourceRecord) (map[string]receipt.Notation, error) {
	all := map[string]receipt.Notation{}
	mapped := cmp.Or(e.Mapping, before.Mapping, &Mapping{}).Options
	for name, n := range e.Notation {
		_, err := n.Form()
		if err = cmp.Or(err, (&dialect.Options{Decimal: n.Decimal, Thousands: n.Thousands}).Validate()); err != nil {
			return nil, err
		}
		at := e.Table.Column(name)
		if at < 0 || n.IsEmpty() || len(n.Thousands) > 1 {
			return nil, errs.New(errs.Invalid, "bad-source-record", "the notation of %q cannot be recorded", name).
				WithHint("name a column of the table, and give it a decimal or a date_format")
		}
		if n != before.Notation[name] {
			n.Basis = receipt.BasisDeclared
			for option, value := range map[string]string{"decimal": n.Decimal, "date_format": n.DateFormat} {
				if value != "" && mapped[option] != "" && value != mapped[option] {
					return nil, errOverruled(option, mapped[option])
				}
			}
		}
		all[e.Table.Columns[at].Name] = n
	}
	return all, nil
}

func (e *RecordEdit) checkHeaders(before SourceRecord) error {
	same := func(a, b Remembered) bool {
		return sameHeader(a.Header, b.Header) && a.Columns.JSON() == b.Columns.JSON()
	}
	if len(e.Headers) > 0 && !slices.EqualFunc(e.Headers, before.Headers, same) {
		return errs.New(errs.Invalid, "bad-source-record", "headers are confirmed with a file, and cannot be edited").
			WithHint("send a file with columns=, or forget all headers with an empty list")
	}
	return nil
}
