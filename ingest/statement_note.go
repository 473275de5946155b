package ingest

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
)

// Receipts and change records outlive the rows that a statement names, so they hold its text without literals. If it
// has an idempotency key they also hold a digest under that key, which is itself stored nowhere. Earlier releases
// stored the whole text and its plain hash.

func (s *Statement) digest() []byte {
	mac := hmac.New(sha256.New, []byte(s.Key))
	mac.Write([]byte(s.Text))
	return mac.Sum(nil)
}

// insertNote returns the note for the delivery that a statement makes.
func (l *Loader) insertNote(s *Statement) *receipt.StatementNote {
	note := receipt.NewNote(l.cfg.WithoutLiterals(s.Text), s.By)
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
