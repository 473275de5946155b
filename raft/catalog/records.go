package catalog

import (
	"iter"
	"strconv"
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/wire"
)

// Record is an opaque, cluster-wide value, such as a user or a session. Records have no history: a historical snapshot
// shows the current ones.
type Record struct {
	Kind, Name string
	Body       string // at most MaxDocumentBytes; empty for a record that does not exist
}

// KindVersion is a value of [Records.Version].
type KindVersion struct {
	Kind    string
	Version uint64
}

// WriteRecords atomically stores and deletes records. It fails with the code "records-changed" unless Expect and
// Versions match the catalog. It needs LevelUsers.
type WriteRecords struct {
	Put      []Record // an empty body deletes
	Expect   []Record
	Versions []KindVersion
}

// Records are stored as documents of table 0, which PutDocument cannot modify.
func recordKey(kind, name string) documentKey  { return documentKey{kind: "record/" + kind, name: name} }
func recordVersionKey(kind string) documentKey { return documentKey{kind: "records", name: kind} }

// hasRecords reports whether a record was ever written.
func (ds *documentSet) hasRecords() (found bool) {
	first := recordVersionKey("")
	btree.Ascend(&ds.bodies, first, func(k documentKey, _ string) bool {
		found = k.table == 0 && k.kind == first.kind
		return false
	})
	return found
}

func (*WriteRecords) kind() commandKind { return kindWriteRecords }

func (c *WriteRecords) wire(w *wire.Codec) {
	record := func(r *Record) {
		w.OwnedString(&r.Kind)
		w.OwnedString(&r.Name)
		w.OwnedString(&r.Body)
	}
	wire.List(w, &c.Put, 3, wire.NoLimit, record)
	wire.List(w, &c.Expect, 3, wire.NoLimit, record)
	wire.List(w, &c.Versions, 2, wire.NoLimit, func(v *KindVersion) {
		w.String(&v.Kind)
		wire.Uvarint(w, &v.Version)
	})
}

func (c *WriteRecords) apply(s *state) (Result, error) {
	if err := c.check(s); err != nil {
		return Result{}, err
	}

	before, bodies := s.index, &s.documents.bodies
	for _, r := range c.Put {
		key := recordKey(r.Kind, r.Name)
		if old, _ := btree.Get(bodies, key); old == r.Body {
			continue
		}
		if s.index == before {
			s.advance(0)
		}

		s.writeRecord(r)
	}
	return Result{}, nil
}

func (c *WriteRecords) check(s *state) error {
	for _, r := range c.Put {
		if r.Kind == "" || len(r.Kind) > 64 || len(r.Name) > 1024 || len(r.Body) > MaxDocumentBytes {
			return errs.New(errs.Invalid, "bad-record",
				"a record needs a kind of at most 64 bytes, a name of at most 1024 and a body of at most 1 MiB")
		}
		if r.Kind == DatabaseKind && r.Body != "" {
			if err := s.checkNewDatabase(r.Name); err != nil {
				return err
			}
		}
	}
	for _, r := range c.Expect {
		if body, _ := (Records{s, r.Kind}).Get(r.Name); body != r.Body {
			return errRecordsChanged(r.Kind)
		}
	}
	for _, v := range c.Versions {
		if (Records{s, v.Kind}).Version() != v.Version {
			return errRecordsChanged(v.Kind)
		}
	}
	return nil
}

func errRecordsChanged(kind string) error {
	return errs.New(errs.Conflict, errcode.RecordsChanged,
		"the %s records changed concurrently", kind).WithHint("try again")
}

// maxWriteAttempts is generous because a writer only loses to another that has succeeded.
const maxWriteAttempts = 100

// RetryOnConflict runs attempt again while it fails with the code "records-changed". Each attempt must read the
// records anew.
func RetryOnConflict(attempt func() error) (err error) {
	for range maxWriteAttempts {
		err = attempt()
		if e := errs.As(err); e == nil || e.Code != errcode.RecordsChanged {
			break
		}
	}
	return err
}

// Records reads the records of one kind, in the order of their names.
type Records struct {
	state *state
	kind  string
}

// Records returns the records of one kind.
func (s *Snapshot) Records(kind string) Records { return Records{s.state, kind} }

// HasRecords reports whether any record was ever written.
func (s *Snapshot) HasRecords() bool { return s.state.documents.hasRecords() }

// Version returns the catalog index at which a record of this kind last changed, or 0.
func (r Records) Version() uint64 {
	text, ok := btree.Get(&r.state.documents.bodies, recordVersionKey(r.kind))
	if !ok {
		return 0
	}
	version, _ := strconv.ParseUint(text, 10, 64)
	return version
}

// Get returns the body of a record.
func (r Records) Get(name string) (string, bool) {
	return btree.Get(&r.state.documents.bodies, recordKey(r.kind, name))
}

// From yields names and bodies, starting at the given name.
func (r Records) From(name string) iter.Seq2[string, string] { return r.ascend(name, "") }

// Prefix yields the names that start with prefix, and their bodies.
func (r Records) Prefix(prefix string) iter.Seq2[string, string] { return r.ascend(prefix, prefix) }

func (r Records) ascend(name, prefix string) iter.Seq2[string, string] {
	from := recordKey(r.kind, name)
	return func(yield func(string, string) bool) {
		btree.Ascend(&r.state.documents.bodies, from, func(k documentKey, body string) bool {
			return k.table == 0 && k.kind == from.kind && strings.HasPrefix(k.name, prefix) && yield(k.name, body)
		})
	}
}

// Last returns the last record whose name is prefix followed by UTF-8 text.
func (r Records) Last(prefix string) (name, body string, ok bool) {
	end := recordKey(r.kind, prefix+"\xff")
	btree.Descend(&r.state.documents.bodies, end, func(k documentKey, v string) bool {
		if k.kind == end.kind && strings.HasPrefix(k.name, prefix) {
			name, body, ok = k.name, v, true
		}
		return false
	})
	return name, body, ok
}

// writeRecord is for commands that have advanced the index.
func (s *state) writeRecord(r Record) {
	btree.Set(&s.documents.bodies, recordVersionKey(r.Kind), strconv.FormatUint(s.index, 10))
	s.documents.write(recordKey(r.Kind, r.Name), r.Body)
}
