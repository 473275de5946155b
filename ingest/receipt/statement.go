package receipt

import (
	"crypto/sha256"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// StatementNote is a receipt's record of an SQL statement. Receipts outlive the rows that a statement names, so Text
// has no literals. Earlier releases stored the whole text; see HideLiterals.
type StatementNote struct {
	Text string `json:"text"` // truncated to MaxStatementNote bytes
	By   string `json:"by,omitempty"`
	SHA  []byte `json:"sha256"` // of Text; in the stored receipt of an insert with a key, the digest
}

// Change records a statement, retype or erasure that changed a delivery's rows after the load.
type Change struct {
	ID   schema.ID `json:"id"`
	Kind string    `json:"kind"`
	At   time.Time `json:"at"`
	Gone int64     `json:"deleted_rows"`
	*StatementNote
}

// MaxStatementNote is the maximum length of a recorded statement.
const MaxStatementNote = 4 << 10

// ReplacedPrefix starts the note of a delivery that empties a slot. Such a note is not SQL.
const ReplacedPrefix = "replaced by period "

// NewNote returns the note of a statement whose literals the caller has removed.
func NewNote(text, by string) *StatementNote {
	text = source.Truncate(text, MaxStatementNote)
	sum := sha256.Sum256([]byte(text))
	return &StatementNote{Text: text, By: by, SHA: sum[:]}
}

// HideLiterals removes the literals that an earlier release has stored in the receipt's statements.
func (r *Receipt) HideLiterals(withoutLiterals func(sql string) string) {
	if n := r.Statement; n != nil && !strings.HasPrefix(n.Text, ReplacedPrefix) {
		n.Text = withoutLiterals(n.Text)
	}
	for i, c := range r.Changes {
		if c.StatementNote != nil && c.Text != "" && c.Kind != catalog.RetypeKind {
			r.Changes[i].StatementNote = NewNote(withoutLiterals(c.Text), c.By)
		}
	}
}
