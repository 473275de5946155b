package saved

import (
	"context"
	"iter"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storedjson"
)

// Definitions stores the definitions of one kind, whose body B is encoded as JSON. Names are case-insensitive. Methods
// with a context act as its principal; the others check no rights. The caller validates bodies.
//
// The methods only convert values for an untyped core, because the compiler builds them again for each B in every
// package that can reach them.
type Definitions[B any] struct {
	Kind   access.DefinitionKind
	Access *access.Store
}

func (s Definitions[B]) core() definitionStore {
	return definitionStore{kind: s.Kind, access: s.Access, newBody: func() any { return new(B) }}
}

func typed[B any](d untypedDefinition) Definition[B] {
	if body, ok := d.Body.(*B); ok {
		return Definition[B]{d.Header, *body}
	}
	return Definition[B]{Header: d.Header}
}

func typedList[B any](untyped []untypedDefinition) (list []Definition[B]) {
	for _, d := range untyped {
		list = append(list, typed[B](d))
	}
	return list
}

// Version changes whenever a definition of this kind does.
func (s Definitions[B]) Version() uint64 { return s.core().records().Version() }

// Lookup returns anybody's definition.
func (s Definitions[B]) Lookup(name string) (Definition[B], error) {
	d, err := s.core().lookup(name)
	return typed[B](d), err
}

// All lists everybody's definitions by name, without those that cannot be read.
func (s Definitions[B]) All() []Definition[B] { return typedList[B](s.core().all()) }

// Get returns a definition that the caller may use.
func (s Definitions[B]) Get(ctx context.Context, name string) (Definition[B], error) {
	d, err := s.core().get(ctx, name)
	return typed[B](d), err
}

// List lists the definitions that the caller may use, by name.
func (s Definitions[B]) List(ctx context.Context) []Definition[B] {
	return typedList[B](s.core().list(ctx))
}

// PutOptions are the choices of one Put.
type PutOptions struct {
	If Precondition
	// Owner names the user who gets the definition, which only an administrator may do; see [NextOwner].
	Owner string
	// Study is what TryAsOwner has returned for a definition that runs with its owner's rights. If it is empty, the
	// definition keeps its study.
	Study access.StudyRef
}

// Put creates or replaces a definition. Repeating a Put changes nothing.
func (s Definitions[B]) Put(
	ctx context.Context, name string, body B, options PutOptions,
) (_ Definition[B], created bool, _ error) {
	d, created, err := s.core().put(ctx, name, &body, options)
	return typed[B](d), created, err
}

// TryAsOwner runs the check of a body that the caller is about to Put, with the rights that it will run with. The
// result is PutOptions.Study.
func (s Definitions[B]) TryAsOwner(
	ctx context.Context, name string, options PutOptions, check Check,
) (access.StudyRef, error) {
	return s.core().tryAsOwner(ctx, name, options, check)
}

// NextHeader checks that the caller may Put a definition, and returns its header with the owner that it would have.
// owner is PutOptions.Owner.
func (s Definitions[B]) NextHeader(ctx context.Context, name, owner string) (Header, error) {
	return s.core().nextHeader(ctx, name, PutOptions{Owner: owner})
}

// Amend lets the owner or an administrator change a body even if it is granted. It is for switches such as a pause,
// never for what runs or where its result goes. change may run more than once.
func (s Definitions[B]) Amend(ctx context.Context, name string, change func(*B) error) (Definition[B], error) {
	d, err := s.core().amend(ctx, name, func(body any) error { return change(body.(*B)) })
	return typed[B](d), err
}

// Delete removes a definition and its grants, for its owner or an administrator.
func (s Definitions[B]) Delete(ctx context.Context, name string, pre Precondition) error {
	return s.core().delete(ctx, name, pre)
}

// Share lets a user or role open a dashboard or cohort, or ends that. It is for the owner and administrators, and
// repeating it changes nothing.
func (s Definitions[B]) Share(ctx context.Context, name, with string, shared bool) error {
	return s.core().share(ctx, name, with, shared)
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
