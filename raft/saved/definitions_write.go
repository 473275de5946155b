package saved

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Limits for each kind of definition. Every node holds the records in memory.
const (
	MaxDefinitionBytes     = 64 << 10
	MaxDefinitions         = 2000
	MaxDefinitionsPerOwner = 100 // unless it is an administrator
	maxKindBytes           = 32 << 20
	maxNameBytes           = 64
)

// CheckName refuses a name that would need escaping in a URL or a file name, or that looks like a flag.
func CheckName(name string) error {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
	if name == "" || len(name) > maxNameBytes || name[0] == '-' || strings.Trim(name, allowed) != "" {
		return errs.New(errs.Invalid, "bad-name", "%.70q cannot be used as a name", name).
			WithHint("use 1 to %d letters, digits, underscores and hyphens, but no hyphen first", maxNameBytes)
	}
	return nil
}

// Put creates or replaces a definition; [NextOwner] says whose it is then. Repeating a Put changes nothing.
func (s Definitions[B]) Put(
	ctx context.Context, name string, body B, pre Precondition,
) (_ Definition[B], created bool, _ error) {
	return s.PutInStudy(ctx, name, body, "", pre)
}

// PutInStudy is Put for a definition that runs with its owner's rights, in the study that TryAsOwner has returned. An
// empty study leaves the definition the one that it has.
func (s Definitions[B]) PutInStudy(
	ctx context.Context, name string, body B, study access.StudyRef, pre Precondition,
) (d Definition[B], created bool, err error) {
	checkName := CheckName
	if s.Kind == access.Function {
		checkName = CheckFunctionName
	}
	if err := checkName(name); err != nil {
		return d, false, err
	}

	if study != "" {
		if err := s.Access.Require(ctx, catalog.CapStudyContext); err != nil {
			return d, false, err
		}
	}

	err = s.write(ctx, name, func(e *access.Edit, stored string) (_ string, err error) {
		created = stored == ""
		if d, err = s.openForPut(ctx, e.Actor(), name, stored, pre); err != nil {
			return "", err
		}
		if !created && !sameJSON(d.Body, body) { // the owner of a granted one may only choose its study
			if err := headerOf(stored).CanRewrite(e.Actor()); err != nil {
				return "", err
			}
		}
		d.Body, d.Owner.Study = body, cmp.Or(study, d.Owner.Study)
		return s.encodeNext(&d, stored)
	})
	return d, created, err
}

func sameJSON(a, b any) bool {
	textA, errA := json.Marshal(a)
	textB, errB := json.Marshal(b)
	return errA == nil && errB == nil && string(textA) == string(textB)
}

// TryAsOwner runs the check of a body that the caller is about to Put, with the rights that it will run with. It
// returns the study for PutInStudy.
func (s Definitions[B]) TryAsOwner(
	ctx context.Context, name string, check func(context.Context) error,
) (access.StudyRef, error) {
	h, err := s.NextHeader(ctx, name)
	if err != nil {
		return "", err
	}
	return h.Object().TryAsOwner(ctx, s.Access.Rights(ctx), h.Version > 0, check)
}

// NextHeader checks that the caller may Put a definition, and returns its header with the owner that it would have.
func (s Definitions[B]) NextHeader(ctx context.Context, name string) (Header, error) {
	if err := s.Access.Catalog().Barrier(ctx); err != nil {
		return Header{}, err
	}
	stored, _ := s.records().Get(s.Kind.RecordName(name))
	d, err := s.openForPut(ctx, s.Access.Rights(ctx), name, stored, Precondition{})
	return d.Header, err
}

// openForPut returns the definition that a Put replaces, or a new one of version 0, with its next owner.
func (s Definitions[B]) openForPut(
	ctx context.Context, r *access.Rights, name, stored string, pre Precondition,
) (d Definition[B], err error) {
	check := CanDefine
	if s.Kind == access.Cohort || s.Kind == access.Dashboard {
		check = CanDescribe
	}
	if err := check(r); err != nil {
		return d, err
	}
	if stored == "" {
		d.DefinitionRef = access.DefinitionRef{Kind: s.Kind, ID: rand.Text(), Name: name}
		d.Owner, err = NextOwner(ctx, r, nil)
		return d, cmp.Or(err, pre.CheckHeader(Header{}, s.describe(name)), s.checkCount(r))
	}

	d, damage := s.decode(name, stored)
	refusal := d.CanRewrite(r)
	if d.awaitsChoiceOf(r) {
		refusal = nil
	}
	if err := cmp.Or(refusal, damage, pre.CheckHeader(d.Header, s.describe(name))); err != nil {
		return d, err
	}
	d.Owner, err = NextOwner(ctx, r, &d.Owner)
	return d, err
}

// Amend lets the owner or an administrator change a body even if it is granted. It is for switches such as a pause,
// never for what runs or where its result goes. change may run more than once.
func (s Definitions[B]) Amend(ctx context.Context, name string, change func(*B) error) (d Definition[B], err error) {
	err = s.write(ctx, name, func(e *access.Edit, stored string) (_ string, err error) {
		d, err = s.decode(name, stored)
		if err := cmp.Or(s.checkManaged(e.Actor(), name, stored), err); err != nil {
			return "", err
		}
		if err := change(&d.Body); err != nil {
			return "", err
		}
		return s.encodeNext(&d, stored)
	})
	return d, err
}

// Delete removes a definition and its grants, for its owner or an administrator.
func (s Definitions[B]) Delete(ctx context.Context, name string, pre Precondition) error {
	return s.write(ctx, name, func(e *access.Edit, stored string) (string, error) {
		h := headerOf(stored)
		e.ForgetDefinition(h.DefinitionRef)
		return "", cmp.Or(s.checkManaged(e.Actor(), name, stored), pre.CheckHeader(h, s.describe(name)))
	})
}

func (s Definitions[B]) describe(name string) string { return fmt.Sprintf("%s %q", s.Kind, name) }

func (s Definitions[B]) checkManaged(r *access.Rights, name, stored string) error {
	h := headerOf(stored)
	if stored == "" || !h.UsableBy(r) {
		return access.ConcealIf(stored != "", s.Kind.ErrUnknown(name))
	}
	return h.CheckManager(r)
}

// encodeNext returns the record of d, whose version it advances if d differs from what is stored.
func (s Definitions[B]) encodeNext(d *Definition[B], stored string) (string, error) {
	if same, err := json.Marshal(d); err != nil || string(same) == stored {
		return stored, err
	}

	d.Version++
	d.UpdatedAt = time.Now().UTC().Truncate(time.Millisecond)
	if stored == "" {
		d.CreatedAt = d.UpdatedAt
	}
	record, err := json.Marshal(d)
	return string(record), cmp.Or(err, s.checkSize(len(record), len(stored)))
}

func (s Definitions[B]) checkSize(size, replaced int) error {
	if size > MaxDefinitionBytes {
		return errs.New(errs.TooLarge, "definition-too-large", "this %s has %d bytes; the limit is %d",
			s.Kind, size, MaxDefinitionBytes).WithHint("move part of it into a view")
	}

	total := size - replaced
	for _, record := range s.records().Prefix("") {
		total += len(record)
	}
	if total > maxKindBytes {
		return errTooMany("the cluster's %d MiB for %ss are full", maxKindBytes>>20, s.Kind)
	}
	return nil
}

func (s Definitions[B]) checkCount(r *access.Rights) error {
	all, own := 0, 0
	limited := !administers(r)
	for _, record := range s.records().Prefix("") {
		all++
		if limited && headerOf(record).Owner.is(r) {
			own++
		}
	}

	switch {
	case own >= MaxDefinitionsPerOwner:
		return errTooMany("you already have %d %ss", own, s.Kind)
	case all >= MaxDefinitions:
		return errTooMany("the cluster already has %d %ss", all, s.Kind)
	}
	return nil
}

func errTooMany(format string, args ...any) error {
	return errs.New(errs.Limit, "too-many-definitions", format, args...).WithHint("delete one first")
}

// rewrite returns the record that replaces the stored one. Both are empty for none.
type rewrite func(e *access.Edit, stored string) (string, error)

// write runs fn again if the policy or the definitions change concurrently, so its checks hold for what is stored.
func (s Definitions[B]) write(ctx context.Context, name string, fn rewrite) error {
	return catalog.RetryOnConflict(func() error { return s.tryWrite(ctx, s.Kind.RecordName(name), fn) })
}

func (s Definitions[B]) tryWrite(ctx context.Context, key string, fn rewrite) error {
	if err := s.Access.Catalog().Barrier(ctx); err != nil {
		return err
	}

	records := s.records()
	stored, _ := records.Get(key)
	next := catalog.Record{Kind: s.Kind.RecordKind(), Name: key}
	cmd, err := s.Access.Rehearse(ctx, func(e *access.Edit) (err error) {
		next.Body, err = fn(e, stored)
		return err
	})
	if err != nil || next.Body == stored {
		return err
	}

	cmd.Put = append(cmd.Put, next)
	cmd.Versions = append(cmd.Versions, catalog.KindVersion{Kind: next.Kind, Version: records.Version()})
	return s.Access.Write(ctx, cmd)
}
