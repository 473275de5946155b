package erase

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// listKey is the mirror's own copy of the list and the jobs. It serves a restore that cannot read the newest catalog.
const listKey = "catalog/erasures.json"

type mirroredList struct {
	Requested int              `json:"requested"`
	Records   []catalog.Record `json:"records"`
}

func (e *Eraser) publishList(ctx context.Context) error {
	snap := e.cfg.Catalog.Snapshot()
	version := snap.Records(catalog.ErasedKind).Version()
	if e.cfg.Mirror == nil || version == e.published {
		return nil
	}

	list := mirroredList{Requested: erasure.Requested(snap)}
	for _, kind := range catalog.Kinds(catalog.ClusterScope, catalog.Erasure) {
		for name, body := range snap.Records(kind.Name).Prefix("") {
			list.Records = append(list.Records, catalog.Record{Kind: kind.Name, Name: name, Body: body})
		}
	}
	text, err := json.Marshal(list)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, maxRetry)
	defer cancel()
	if err = e.cfg.Mirror.Claim(ctx); err == nil {
		err = e.cfg.Objects.Put(ctx, listKey, bytes.NewReader(text))
	}
	if err != nil {
		return fmt.Errorf("mirror the list of erased people: %w", err)
	}
	e.published = version
	return nil
}

// RestoreList gives a restored catalog the mirror's list if that is longer than its own.
func RestoreList(ctx context.Context, objects object.Store, m *catalog.Machine) error {
	body, err := objects.Get(ctx, listKey)
	if errs.Is(err, errs.NotFound) {
		return nil
	} else if err != nil {
		return fmt.Errorf("read the list of erased people: %w", err)
	}
	defer body.Close()

	var list mirroredList
	if err := json.NewDecoder(body).Decode(&list); err != nil {
		return errs.New(errs.Corrupt, "bad-record", "the list of erased people cannot be read: %w", err).
			WithHint("if the newest catalog is intact, it has the same list: remove %s from the mirror", listKey)
	}
	if list.Requested <= erasure.Requested(m.Snapshot()) {
		return nil
	}
	return m.Graft(m.Snapshot(), catalog.Graft{Put: list.Records})
}

// CatchUp repeats the erasures that a restored catalog has missed. It must return before the node serves, and before
// Run. Segments that nobody can read do not stop it.
func (e *Eraser) CatchUp(ctx context.Context) error {
	snap := e.cfg.Catalog.Snapshot()
	jobs, err := erasure.Jobs(snap, erasure.Cleared(snap))
	if err != nil || len(jobs) == 0 {
		return err
	}

	e.cfg.Logger.Info("repeating the erasures that the restored state has missed", "erasures", len(jobs))
	subjects := map[uint32]erasure.NamedSubject{}
	for _, j := range jobs {
		maps.Copy(subjects, j.Searched)
	}
	for _, t := range snap.Tables() {
		if s, ok := subjects[t.ID]; ok && !t.Summary {
			if err := e.restoreSubject(ctx, *t, s); err != nil {
				return fmt.Errorf("give table %q its subject again: %w", t.Name, err)
			}
		}
	}

	for range jobs { // each attempt gets at least one job further
		if err = e.clearPending(ctx); errs.As(err) == nil || errs.As(err).Code != codeUnreadable {
			return err
		}
	}
	return nil
}

// restoreSubject gives a table the subject that it had when people were erased.
func (e *Eraser) restoreSubject(ctx context.Context, t schema.Table, s erasure.NamedSubject) error {
	s.Column, s.SourceColumn = findColumn(&t, s.Column, s.Name), findColumn(&t, s.SourceColumn, "")
	if s.Column == 0 || t.Subject == s.Subject {
		return nil
	}
	if t.Subject = s.Subject; t.Validate() != nil {
		return nil //nolint:nilerr // the report names it among the tables without a subject
	}
	_, err := e.cfg.Catalog.Propose(ctx, &catalog.PutTable{Table: t, Expect: t.Version, At: time.Now().UnixMicro()})
	return err
}
