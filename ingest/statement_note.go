package ingest

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
)

// Receipts and change records outlive the rows that a statement names, so they hold its text without literals. If it
// has an idempotency key they also hold a digest under that key, which is itself stored nowhere. Earlier releases
// stored the whole text and its plain hash.

// StatementNote is a receipt's record of a statement.
type StatementNote struct {
	Text string `json:"text"` // truncated to MaxStatementNote bytes
	By   string `json:"by,omitempty"`
	SHA  []byte `json:"sha256"` // of Text; in the stored receipt of an insert with a key, the digest
}

// MaxStatementNote is the maximum length of a recorded statement.
const MaxStatementNote = 4 << 10

// replacedPrefix starts the note of a delivery that empties a slot. It is not SQL.
const replacedPrefix = "replaced by period "

func newNote(text, by string) *StatementNote {
	text = truncate(text, MaxStatementNote)
	sum := sha256.Sum256([]byte(text))
	return &StatementNote{Text: text, By: by, SHA: sum[:]}
}

func (s *Statement) digest() []byte {
	mac := hmac.New(sha256.New, []byte(s.Key))
	mac.Write([]byte(s.Text))
	return mac.Sum(nil)
}

// insertNote returns the note for the delivery that a statement makes.
func (l *Loader) insertNote(s *Statement) *StatementNote {
	note := newNote(l.cfg.WithoutLiterals(s.Text), s.By)
	if s.Key != "" {
		note.SHA = s.digest()
	}
	return note
}

// madeNote reports whether a stored insertNote is of this statement.
func (s *Statement) madeNote(n *StatementNote) bool {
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
		c.Statement == truncate(s.Text, catalog.MaxStatementBytes)
}

// HideLiterals removes the literals that an earlier release has stored. See Config.WithoutLiterals.
func (r *Receipt) HideLiterals(withoutLiterals func(sql string) string) {
	if n := r.Statement; n != nil && !strings.HasPrefix(n.Text, replacedPrefix) {
		n.Text = withoutLiterals(n.Text)
	}
	for i, c := range r.Changes {
		if c.StatementNote != nil && c.Text != "" && c.Kind != catalog.RetypeKind {
			r.Changes[i].StatementNote = newNote(withoutLiterals(c.Text), c.By)
		}
	}
}
