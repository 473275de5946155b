package saved

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

// Limits. Every node holds the records in memory.
const (
	MaxBytes      = 32 << 10 // of one query
	MaxPerOwner   = 100      // charts; and links, of which the oldest makes room
	maxTotalBytes = 64 << 20
)

const kind = catalog.SavedQueryKind

// Store reads and writes saved queries as the context's principal.
type Store struct {
	Access   *access.Store
	Snapshot func() *catalog.Snapshot
}

type record struct {
	Query
	Owner  string `json:"owner"`
	UserID string `json:"user_id,omitempty"`
}

func prefixOf(owner string) string {
	sum := sha256.Sum256([]byte(owner))
	return hex.EncodeToString(sum[:2])
}

func decode(id, body string) (r record, _ error) {
	if err := storedjson.Decode(body, &r, "saved query %s", id); err != nil {
		return record{}, errs.As(err).WithHint("ask an administrator to send DELETE /v1/saved/%s", id)
	}
	return r, nil
}

// owned returns an owner's charts or links, oldest first, and the error of the first damaged record.
func owned(snap *catalog.Snapshot, owner string, charts bool) (list []Query, damage error) {
	for id, body := range snap.Records(kind).Prefix(prefixOf(owner)) {
		r, err := decode(id, body)
		damage = cmp.Or(damage, err)
		if err == nil && r.Owner == owner && (r.Title != "") == charts {
			list = append(list, r.Query)
		}
	}
	slices.SortStableFunc(list, func(a, b Query) int { return a.CreatedAt.Compare(b.CreatedAt) })
	return list, damage
}

// Charts returns the caller's charts, oldest first.
func (s Store) Charts(ctx context.Context) ([]Query, error) {
	return owned(s.Snapshot(), s.Access.Rights(ctx).Principal().Owner(), true)
}

func (s Store) find(id string) (record, error) {
	body, ok := s.Snapshot().Records(kind).Get(id)
	if !ok {
		return record{}, errs.New(errs.NotFound, "unknown-saved-query",
			"this link or chart does not exist, or was deleted")
	}
	return decode(id, body)
}

// Get returns anybody's query.
func (s Store) Get(id string) (Query, error) {
	r, err := s.find(id)
	return r.Query, err
}

// IsOwn reports whether the caller has saved a query.
func (s Store) IsOwn(ctx context.Context, id string) bool {
	r, err := s.find(id)
	return err == nil && r.Owner == s.Access.Rights(ctx).Principal().Owner()
}

// Delete removes one of the caller's queries. Administrators may remove any, even a damaged one. A chart goes to the
// [Trash].
func (s Store) Delete(ctx context.Context, id string) error {
	return catalog.RetryOnConflict(func() error { return s.tryDelete(ctx, id) })
}

func (s Store) tryDelete(ctx context.Context, id string) error {
	snap := s.Snapshot()
	r, err := s.find(id)
	rights := s.Access.Rights(ctx)
	isAnothers := err == nil && r.Owner != rights.Principal().Owner()
	if isAnothers || errs.Is(err, errs.Corrupt) {
		err = rights.Can(access.Administer)
	}
	if err != nil {
		return err
	}

	cmd := &catalog.WriteRecords{Put: []catalog.Record{{Kind: kind, Name: id}}}
	if body, ok := snap.Records(kind).Get(id); ok && r.Title != "" {
		k := Kept{Title: r.Title, Deleted: true, EndedBy: rights.Principal().Name, Body: json.RawMessage(body)}
		k.DefinitionRef = access.DefinitionRef{Kind: Chart, ID: id, Name: id}
		k.Owner.UserID = r.UserID
		if u, exists := rights.Policy().UserByID(r.UserID); exists {
			k.Owner.Name = u.Name
		}
		if err := keep(cmd, snap, kind, k); err != nil {
			return err
		}
	}
	return catchUpOnConflict(ctx, s.Access, s.Access.Write(ctx, cmd))
}

// ChartsOf returns a user's charts, oldest first, to an administrator.
func (s Store) ChartsOf(ctx context.Context, u *access.User) ([]Query, error) {
	if err := s.Access.Rights(ctx).Can(access.Administer); err != nil {
		return nil, err
	}
	return owned(s.Snapshot(), u.Principal().Owner(), true)
}

// HandOver lets an administrator give a chart to another user. It gets a new ID, which begins with its owner's.
func (s Store) HandOver(ctx context.Context, id string, to *access.User) error {
	if err := s.Access.Rights(ctx).Can(access.Administer); err != nil {
		return err
	}
	return catalog.RetryOnConflict(func() error {
		r, err := s.find(id)
		if err != nil {
			return err
		}
		r.Owner, r.UserID = to.Principal().Owner(), to.ID
		r.ID = newID(r.Owner)
		cmd, err := s.insertion(s.Snapshot(), r)
		if err != nil {
			return err
		}
		cmd.Put = append(cmd.Put, catalog.Record{Kind: kind, Name: id})
		return catchUpOnConflict(ctx, s.Access, s.Access.Write(ctx, cmd))
	})
}

func newID(owner string) string { return prefixOf(owner) + strings.ToLower(rand.Text()[:16]) }

// catchUpOnConflict returns err. After a conflict it first waits for the newest catalog, which the next attempt needs.
func catchUpOnConflict(ctx context.Context, store *access.Store, err error) error {
	if errcode.Is(err, errcode.RecordsChanged) {
		return cmp.Or(store.Catalog().Barrier(ctx), err)
	}
	return err
}

// restoration returns the command that stores a deleted chart again, under its old ID so that links to it work.
func (s Store) restoration(snap *catalog.Snapshot, k Kept) (*catalog.WriteRecords, error) {
	r, err := decode(k.ID, string(k.Body))
	if err != nil {
		return nil, err
	}
	return s.insertion(snap, r)
}

// Add stores a query.
func (s Store) Add(ctx context.Context, q NewQuery) (Query, error) {
	if strings.TrimSpace(q.SQL) == "" {
		return Query{}, errs.New(errs.Invalid, "empty-statement", "there is no SQL to save")
	}

	p := s.Access.Rights(ctx).Principal()
	id := newID(p.Owner())
	r := record{Query{NewQuery: q, ID: id, CreatedAt: time.Now().UTC()}, p.Owner(), p.UserID}
	return r.Query, catalog.RetryOnConflict(func() error {
		cmd, err := s.insertion(s.Snapshot(), r)
		if err != nil {
			return err
		}
		return s.Access.Write(ctx, cmd)
	})
}

// insertion returns the command that writes r, unless the records change after the limits were checked.
func (s Store) insertion(snap *catalog.Snapshot, r record) (*catalog.WriteRecords, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	if len(body) > MaxBytes {
		return nil, errs.New(errs.TooLarge, "saved-query-too-large", "a saved query may have %d bytes, not %d",
			MaxBytes, len(body)).WithHint("move part of it into a view")
	}

	put, err := s.makeRoom(snap, len(body))
	if err != nil {
		return nil, err
	}
	own, _ := owned(snap, r.Owner, r.Title != "") // a damaged record counts only against the total size
	if len(own) >= MaxPerOwner {
		if r.Title != "" {
			return nil, errs.New(errs.Limit, "too-many-saved-queries", "you already have %d saved charts", len(own)).
				WithHint("delete one first")
		}
		put = append(put, catalog.Record{Kind: kind, Name: own[0].ID})
	}

	return &catalog.WriteRecords{
		Put:      append(put, catalog.Record{Kind: kind, Name: r.ID, Body: string(body)}),
		Versions: []catalog.KindVersion{{Kind: kind, Version: snap.Records(kind).Version()}},
	}, nil
}

// makeRoom returns the deletions that let size more bytes fit. It gives up only the queries of removed users.
func (s Store) makeRoom(snap *catalog.Snapshot, size int) (deletions []catalog.Record, _ error) {
	all := snap.Records(kind)
	for _, body := range all.Prefix("") {
		size += len(body)
	}

	for id, body := range all.Prefix("") {
		if size <= maxTotalBytes {
			break
		}
		r, _ := decode(id, body) // a damaged record names no user, so it stays
		if _, exists := s.Access.Policy().UserByID(r.UserID); r.UserID != "" && !exists {
			deletions, size = append(deletions, catalog.Record{Kind: kind, Name: id}), size-len(body)
		}
	}

	if size > maxTotalBytes {
		return nil, errs.New(errs.Limit, "too-many-saved-queries", "the cluster's %d MiB for saved queries are full",
			maxTotalBytes>>20).WithHint("delete some charts")
	}
	return deletions, nil
}
