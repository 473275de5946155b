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

func (s definitionStore) put(
	ctx context.Context, name string, body any, options PutOptions,
) (d untypedDefinition, created bool, err error) {
	checkName := CheckName
	if s.kind == access.Function {
		checkName = CheckFunctionName
	}
	if err := checkName(name); err != nil {
		return d, false, err
	}

	err = s.write(ctx, name, func(e *access.Edit, stored string) (_ string, err error) {
		created = stored == ""
		if d, err = s.openForPut(e.Actor(), name, stored, options); err != nil {
			return "", err
		}
		if !created && !sameJSON(d.Body, body) { // the owner of a granted one may only choose its study
			if err := headerOf(stored).CanRewrite(e.Actor()); err != nil {
				return "", err
			}
		}
		d.Body, d.Owner.Study = body, cmp.Or(options.Study, d.Owner.Study)
		return s.encodeNext(&d, stored)
	})
	return d, created, err
}

func sameJSON(a, b any) bool {
	textA, errA := json.Marshal(a)
	textB, errB := json.Marshal(b)
	return errA == nil && errB == nil && string(textA) == string(textB)
}

func (s definitionStore) tryAsOwner(
	ctx context.Context, name string, options PutOptions, check Check,
) (access.StudyRef, error) {
	h, err := s.nextHeader(ctx, name, options)
	if err != nil {
		return "", err
	}
	if options.Owner != "" {
		if err := h.Object().CheckNewOwner(s.access.Policy()); err != nil {
			return "", err
		}
	}
	return h.Object().TryAsOwner(ctx, s.access.Rights(ctx), h.Version > 0, check)
}

func (s definitionStore) nextHeader(ctx context.Context, name string, options PutOptions) (Header, error) {
	if err := s.access.Catalog().Barrier(ctx); err != nil {
		return Header{}, err
	}
	stored, _ := s.records().Get(s.kind.RecordName(name))
	options.If = Precondition{IfNoneMatch: options.If.IfNoneMatch} // the rest is checked when it is written
	d, err := s.openForPut(s.access.Rights(ctx), name, stored, options)
	return d.Header, err
}

// openForPut returns the definition that a Put replaces, or a new one of version 0, with its next owner.
func (s definitionStore) openForPut(
	r *access.Rights, name, stored string, options PutOptions,
) (d untypedDefinition, err error) {
	check := CanDefine
	if (access.DefinitionRef{Kind: s.kind}).IsSharedByOwner() {
		check = CanDescribe
	}
	if err := check(r); err != nil {
		return d, err
	}
	if stored == "" {
		d.DefinitionRef = access.DefinitionRef{Kind: s.kind, ID: rand.Text(), Name: name}
		d.Owner, err = NextOwner(r, nil, options.Owner)
		return d, cmp.Or(err, options.If.CheckHeader(Header{}, s.describe(name)), s.checkCount(r))
	}

	d, damage := s.decode(name, stored)
	if options.If.IfNoneMatch == "*" { // the caller wants a new one, and no advice on taking over somebody else's
		return d, options.If.Check("", true, s.describe(name))
	}
	refusal := d.CanRewrite(r)
	if d.awaitsChoiceOf(r) {
		refusal = nil
	}
	if err := cmp.Or(refusal, damage, options.If.CheckHeader(d.Header, s.describe(name))); err != nil {
		return d, err
	}
	d.Owner, err = NextOwner(r, &d.Owner, options.Owner)
	return d, err
}

func (s definitionStore) amend(
	ctx context.Context, name string, change func(body any) error,
) (d untypedDefinition, err error) {
	err = s.write(ctx, name, func(e *access.Edit, stored string) (_ string, err error) {
		d, err = s.decode(name, stored)
		if err := cmp.Or(s.checkManaged(e.Actor(), name, stored), err); err != nil {
			return "", err
		}
		if err := change(d.Body); err != nil {
			return "", err
		}
		return s.encodeNext(&d, stored)
	})
	return d, err
}

func (s definitionStore) delete(ctx context.Context, name string, pre Precondition) error {
	return s.write(ctx, name, func(e *access.Edit, stored string) (string, error) {
		h := headerOf(stored)
		e.ForgetDefinition(h.DefinitionRef)
		return "", cmp.Or(s.checkManaged(e.Actor(), name, stored), pre.CheckHeader(h, s.describe(name)))
	})
}

func (s definitionStore) share(ctx context.Context, name, with string, shared bool) error {
	return s.access.Update(ctx, func(e *access.Edit) error {
		stored, _ := s.records().Get(s.kind.RecordName(name))
		if err := cmp.Or(s.checkManaged(e.Actor(), name, stored), CanDescribe(e.Actor())); err != nil {
			return err
		}
		return e.ShareDefinition(headerOf(stored).DefinitionRef, with, shared)
	})
}

func (s definitionStore) describe(name string) string { return fmt.Sprintf("%s %q", s.kind, name) }

func (s definitionStore) checkManaged(r *access.Rights, name, stored string) error {
	h := headerOf(stored)
	if stored == "" || !h.UsableBy(r) {
		return access.ConcealIf(stored != "", s.kind.ErrUnknown(name))
	}
	return h.CheckManager(r)
}

// encodeNext returns the record of d, whose version it advances if d differs from what is stored.
func (s definitionStore) encodeNext(d *untypedDefinition, stored string) (string, error) {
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

func (s definitionStore) checkSize(size, replaced int) error {
	if size > MaxDefinitionBytes {
		return errs.New(errs.TooLarge, "definition-too-large", "this %s has %d bytes; the limit is %d",
			s.kind, size, MaxDefinitionBytes).WithHint("move part of it into a view")
	}

	total := size - replaced
	for _, record := range s.records().Prefix("") {
		total += len(record)
	}
	if total > maxKindBytes {
		return errTooMany("the cluster's %d MiB for %ss are full", maxKindBytes>>20, s.kind)
	}
	return nil
}

func (s definitionStore) checkCount(r *access.Rights) error {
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
		return errTooMany("you already have %d %ss", own, s.kind)
	case all >= MaxDefinitions:
		return errTooMany("the cluster already has %d %ss", all, s.kind)
	}
	return nil
}

func errTooMany(format string, args ...any) error {
	return errs.New(errs.Limit, "too-many-definitions", format, args...).WithHint("delete one first")
}

// rewrite returns the record that replaces the stored one. Both are empty for none.
type rewrite func(e *access.Edit, stored string) (string, error)

// write runs fn again if the policy or the definitions change concurrently, so its checks hold for what is stored.
func (s definitionStore) write(ctx context.Context, name string, fn rewrite) error {
	return catalog.RetryOnConflict(func() error { return s.tryWrite(ctx, s.kind.RecordName(name), fn) })
}

func (s definitionStore) tryWrite(ctx context.Context, key string, fn rewrite) error {
	if err := s.access.Catalog().Barrier(ctx); err != nil {
		return err
	}

	snap := s.access.Catalog().Snapshot()
	records := snap.Records(s.kind.RecordKind())
	stored, _ := records.Get(key)
	next := catalog.Record{Kind: s.kind.RecordKind(), Name: key}
	cmd, err := s.access.Rehearse(ctx, func(e *access.Edit) (err error) {
		next.Body, err = fn(e, stored)
		return err
	})
	if err != nil || next.Body == stored {
		return err
	}

	cmd.Put = append(cmd.Put, next)
	if err := s.keepStored(cmd, snap, s.access.Rights(ctx), stored, next.Body); err != nil {
		return err
	}
	cmd.Versions = append(cmd.Versions, catalog.KindVersion{Kind: next.Kind, Version: records.Version()})
	return s.access.Write(ctx, cmd)
}
