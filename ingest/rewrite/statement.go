package rewrite

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Statement identifies an SQL statement and its author.
//
// Receipts and change records outlive the rows that a statement names, so they hold its text without literals. To
// recognize a repeated statement all the same, they hold a digest of the whole text under its idempotency key, which is
// itself stored nowhere. Earlier releases stored the whole text and its plain hash.
type Statement struct {
	Text string
	By   string
	Key  string // optional idempotency key
}

// identity returns what a statement's delivery has in place of a file's SHA-256. Two are equal only if the same author
// has used the same idempotency key.
func (s *Statement) identity() schema.Digest {
	if s.Key == "" {
		unique := schema.NewID()
		return sha256.Sum256(append([]byte("statement\x00"), unique[:]...))
	}
	return sha256.Sum256([]byte("key\x00" + s.By + "\x00" + s.Key))
}

// changeID derives the change's ID from the idempotency key, if there is one.
func (s *Statement) changeID() schema.ID {
	if s.Key == "" {
		return schema.NewID()
	}
	sum := s.identity()
	return schema.ID(sum[:len(schema.ID{})])
}

func (s *Statement) digest() []byte {
	mac := hmac.New(sha256.New, []byte(s.Key))
	mac.Write([]byte(s.Text))
	return mac.Sum(nil)
}

// insertNote returns the note for the delivery that a statement makes.
func (rw *Rewriter) insertNote(s *Statement) *receipt.StatementNote {
	note := receipt.NewNote(rw.writer.WithoutLiterals(s.Text), s.By)
	if s.Key != "" {
		note.SHA = s.digest()
	}
	return note
}

// madeNote reports whether a stored insertNote is of this statement.
func (s *Statement) madeNote(n *receipt.StatementNote) bool {
	plain := sha256.Sum256([]byte(s.Text))
	return bytes.Equal(n.SHA, s.digest()) || bytes.Equal(n.SHA, plain[:])
}

// digestComment starts the text of a change record. Readers never see it, because comments go with the literals.
func (s *Statement) digestComment() string {
	if s.Key == "" {
		return ""
	}
	return fmt.Sprintf("/* %x */ ", s.digest())
}

// madeChange reports whether a change is of this statement, which must have a key.
func (s *Statement) madeChange(c *catalog.Change) bool {
	return strings.HasPrefix(c.Statement, s.digestComment()) ||
		c.Statement == source.Truncate(s.Text, catalog.MaxStatementBytes)
}

// Repeated returns the receipt of the live delivery made by a statement with the same key, or nil.
func (rw *Rewriter) Repeated(ctx context.Context, table string, s *Statement) (*receipt.Receipt, error) {
	t, ok := rw.writer.Snapshot().Table(table)
	if s.Key == "" || !ok {
		return nil, nil
	}

	probe := s.identity()
	d, ok := rw.writer.Snapshot().Find(t.ID, catalog.Slot{}, probe, stored.StatementOptions())
	if !ok || d.Removed != 0 {
		return nil, nil
	}

	r, err := rw.writer.Receipts().Duplicate(ctx, d, t.Name)
	if err == nil && r.Statement != nil && !s.madeNote(r.Statement) {
		return nil, errs.New(errs.Meaning, errcode.IdempotencyKeyReused,
			"the key was used for another statement, which made delivery %s", d.ID).
			WithHint("use a new key for each statement")
	}
	return r, err
}

// Changed returns the change made by an earlier statement with the same key, or nil.
func (rw *Rewriter) Changed(s *Statement) (*catalog.Change, error) {
	if s.Key == "" {
		return nil, nil
	}

	c, ok := rw.writer.Snapshot().Change(s.changeID())
	switch {
	case !ok:
		return nil, nil
	case !s.madeChange(&c):
		return nil, errs.New(errs.Meaning, errcode.IdempotencyKeyReused,
			"the key was used for another statement, which made change %s", c.ID).
			WithHint("use a new key for each statement")
	case c.Reverted != 0:
		return nil, errs.New(errs.Conflict, errcode.ChangeReverted,
			"the statement with this key was done as change %s and reverted since", c.ID).
			WithHint("use a new key to do it once more")
	}
	return &c, nil
}
