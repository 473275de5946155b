package catalog

import (
	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// SetIdentity assigns the catalog its permanent ID and records where the cluster mirrors to. A mirror carries the ID of
// the catalog it belongs to.
type SetIdentity struct {
	Catalog schema.ID
	Mirror  string // for display, without secrets; empty if there is no cluster-wide mirror
}

// The identity is stored as documents of table 0, which PutDocument cannot modify.
const identityKind = "catalog"

func identityKey(name string) documentKey { return documentKey{kind: identityKind, name: name} }

func (c *SetIdentity) apply(s *state) (Result, error) {
	if c.Catalog.IsZero() || len(c.Mirror) > 4096 {
		return Result{}, errs.New(errs.Invalid, "bad-identity",
			"a catalog's identity needs an ID and a mirror location of at most 4096 bytes")
	}

	id, mirror := s.documents.identity()
	if id == c.Catalog && mirror == c.Mirror {
		return Result{}, nil
	}
	if !id.IsZero() && id != c.Catalog {
		return Result{}, errs.New(errs.Conflict, "catalog-named",
			"the catalog already has ID %s, which cannot change to %s", id, c.Catalog)
	}

	s.advance(0)
	s.documents.upsert(Document{Kind: identityKind, Name: "id", Body: c.Catalog.String()})
	btree.Delete(&s.documents.bodies, identityKey("mirror"))
	if c.Mirror != "" {
		s.documents.upsert(Document{Kind: identityKind, Name: "mirror", Body: c.Mirror})
	}
	return Result{}, nil
}

func (ds *documentSet) identity() (id schema.ID, mirror string) {
	if text, ok := btree.Get(&ds.bodies, identityKey("id")); ok {
		id, _ = schema.ParseID(text)
	}
	mirror, _ = btree.Get(&ds.bodies, identityKey("mirror"))
	return id, mirror
}

// Identity returns the catalog's ID (zero if unassigned) and the location of the cluster's mirror.
func (s *Snapshot) Identity() (id schema.ID, mirror string) { return s.state.documents.identity() }
