package saved

import (
	"context"
	"iter"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

// Definitions stores the definitions of one kind, whose body B is encoded as JSON. Names are case-insensitive. Methods
// with a context act as its principal; the others check no rights. The caller validates bodies.
type Definitions[B any] struct {
	Kind   access.DefinitionKind
	Access *access.Store
}

func (s Definitions[B]) records() catalog.Records {
	return s.Access.Catalog().Snapshot().Records(s.Kind.RecordKind())
}

// Version changes whenever a definition of this kind does.
func (s Definitions[B]) Version() uint64 { return s.records().Version() }

// headerOf reads what it can, so that rights are known even if the body is not understood.
func headerOf(record string) (h Header) {
	if storedjson.Decode(record, &h, "a definition") != nil {
		h.Owner = Owner{} // which leaves it to administrators
	}
	return h
}

// decode refuses unknown members, which may be restrictions of a later release. It returns the header in any case.
func (s Definitions[B]) decode(name, record string) (d Definition[B], _ error) {
	if record == "" {
		return d, s.Kind.ErrUnknown(name)
	}
	if err := access.DecodeRecord(record, &d); err != nil {
		return Definition[B]{Header: headerOf(record)},
			errs.New(errs.Corrupt, "corrupt-definition", "%s %q cannot be read: %w", s.Kind, name, err).
				WithHint("if a newer version wrote it, upgrade this node; otherwise delete it")
	}
	return d, nil
}

// Lookup returns anybody's definition.
func (s Definitions[B]) Lookup(name string) (Definition[B], error) {
	record, _ := s.records().Get(s.Kind.RecordName(name))
	return s.decode(name, record)
}

// All lists everybody's definitions by name, without those that cannot be read.
func (s Definitions[B]) All() (list []Definition[B]) {
	for name, record := range s.records().Prefix("") {
		if d, err := s.decode(name, record); err == nil {
			list = append(list, d)
		}
	}
	return list
}

// Get returns a definition that the caller may use.
func (s Definitions[B]) Get(ctx context.Context, name string) (Definition[B], error) {
	d, err := s.Lookup(name)
	if !d.UsableBy(s.Access.Rights(ctx)) {
		return Definition[B]{}, access.ConcealIf(err == nil, s.Kind.ErrUnknown(name))
	}
	return d, err
}

// List lists the definitions that the caller may use, by name.
func (s Definitions[B]) List(ctx context.Context) (list []Definition[B]) {
	rights := s.Access.Rights(ctx)
	for _, d := range s.All() {
		if d.UsableBy(rights) {
			list = append(list, d)
		}
	}
	return list
}

// Intact yields the definitions in the records of a kind, whoever owns them. B may be a part of their body.
//
// It is for surveys of what definitions read and do, and leaves out a damaged definition because that does nothing:
// Definitions reports the damage to whoever opens or runs it.
func Intact[B any](snap *catalog.Snapshot, recordKind string) iter.Seq[Definition[B]] {
	return func(yield func(Definition[B]) bool) {
		for _, record := range snap.Records(recordKind).Prefix("") {
			var d Definition[B]
			if storedjson.Decode(record, &d, "a definition") == nil && !yield(d) {
				return
			}
		}
	}
}
