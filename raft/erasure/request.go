package erasure

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// MaxIdentifierBytes limits an identifier, and its source.
const MaxIdentifierBytes = 256

// Tables returns the tables that an erasure searches, including dropped ones within retention.
func Tables(snap *catalog.Snapshot) []*schema.Table {
	return slices.DeleteFunc(append(snap.Tables(), snap.DroppedTables()...), func(t *schema.Table) bool {
		return !t.HasSubject() || t.IsAttached()
	})
}

// Request is a validated set of people, without their identifiers.
type Request struct {
	List   *List
	Spared *List    // the patients' other numbers that stay, or nil
	Labels []string // of the HASH masks whose pseudonyms the list has

	UnknownSources int      // subjects whose source may be misspelt
	SparedTwins    []string // twins of the subjects' sources that the request does not cover

	links         map[string]string // bodies by name
	policy        *access.Policy
	hasher        *List
	shared, mixed bool // some tables share their numbers among sources, and some do not
}

// NewRequest hashes the subjects in each form in which a table may hold them. Its errors quote none.
func NewRequest(snap *catalog.Snapshot, policy *access.Policy, subjects []Subject) (*Request, error) {
	tables := Tables(snap)
	if err := checkSubjects(tables, subjects); err != nil {
		return nil, err
	}

	unknown, twins := withUnknownSources(snap, tables, subjects), sources.TwinsIn(snap)
	for _, s := range unknown {
		if known := twins.Of(strings.TrimSpace(s.Source)); len(known) > 0 && !s.Twins && !s.AsWritten {
			return nil, errs.New(errs.Conflict, "similar-number", "no delivery has the source that was given, but %q "+
				"differs from it only in case or blanks; nothing was erased", known[0]).
				WithHint(`correct the source, or confirm it with --as-written (over HTTP, "as_written": true in the ` +
					`subject)`)
		}
	}

	r := &Request{Labels: hashLabels(tables, policy), UnknownSources: len(unknown)}
	r.shared = slices.ContainsFunc(tables, func(t *schema.Table) bool { return !t.Subject.PerSource })
	r.mixed = slices.ContainsFunc(tables, func(t *schema.Table) bool { return t.Subject.PerSource })
	r.policy, r.hasher = policy, newList(keyOf(snap), nil)
	r.hasher.probes = true
	people, err := withReferences(snap, r.spellOut(twins, subjects))
	if err != nil {
		return nil, err
	}
	r.List = newList(r.hasher.key, r.entriesOf(people))
	return r, nil
}

// AddOtherNumbers puts each of some numbers on List or on Spared.
func (r *Request) AddOtherNumbers(others []OtherNumber) {
	var erased, spared []requested
	for _, o := range others {
		one := requested{Subject{Identifier: o.Identifier, Source: o.Source}, o.Position}
		if o.Erased {
			erased = append(erased, one)
		} else {
			spared = append(spared, one)
		}
	}
	r.List = newList(r.hasher.key, append(r.List.entries, r.entriesOf(erased)...))
	if len(spared) > 0 {
		r.Spared = newList(r.hasher.key, r.entriesOf(spared))
	}
}

func (r *Request) entriesOf(subjects []requested) (entries []Entry) {
	for _, s := range subjects {
		source := s.Source
		add := func(text string, number bool) {
			if r.shared {
				e := Entry{Widened: r.mixed, Confined: source != "", Number: number, Position: s.position}
				entries = append(entries, r.hasher.hashed(e, text))
			}
			if source != "" {
				e := Entry{Source: source, Number: number, Position: s.position}
				entries = append(entries, r.hasher.hashed(e, text))
			}
		}

		text := string(subject.Canonical([]byte(s.Identifier)))
		add(text, false)
		if number := string(subject.PlainNumber([]byte(text))); number != text {
			add(number, true)
		}
		for _, label := range r.Labels {
			secret := r.policy.HashKey(label)
			add(subject.Under(label, secret, text), false)
			if source != "" {
				key := subject.Under(label, secret, subject.Key(source, text))
				entries = append(entries, r.hasher.hashed(Entry{Keyed: true, Position: s.position}, key))
			}
		}
	}
	return entries
}

// requested is a subject under one code of its source.
type requested struct {
	Subject
	position int // see Entry.Position
}

// spellOut repeats each subject for the twins of its source, if that is confirmed. It sets SparedTwins.
func (r *Request) spellOut(twins *sources.Twins, subjects []Subject) (all []requested) {
	covered := map[Subject]bool{}
	for i, s := range subjects {
		codes := []string{strings.TrimSpace(s.Source)}
		if s.Twins {
			for _, twin := range twins.Of(codes[0]) { // deliveries are chosen by the exact code, rows by the trimmed
				codes = append(codes, twin, strings.TrimSpace(twin))
			}
		}
		slices.Sort(codes)
		for _, code := range slices.Compact(codes) {
			person := Subject{Identifier: s.Identifier, Source: code}
			covered[person] = true
			all = append(all, requested{person, i + 1})
		}
	}

	for _, s := range subjects {
		for _, twin := range twins.Of(strings.TrimSpace(s.Source)) {
			if !covered[Subject{Identifier: s.Identifier, Source: twin}] && !slices.Contains(r.SparedTwins, twin) {
				r.SparedTwins = append(r.SparedTwins, twin)
			}
		}
	}
	return all
}

// withReferences repeats each subject that is a FHIR reference in the other spellings under which loads store it.
func withReferences(snap *catalog.Snapshot, subjects []requested) ([]requested, error) {
	all := slices.Clone(subjects)
	servers, damage := fhir.ServersIn(snap)
	for _, s := range subjects {
		identifier := string(subject.Canonical([]byte(s.Identifier)))
		if _, isReference := fhir.Parse(identifier); isReference && damage != nil {
			return nil, damage
		}
		for _, other := range servers.Spellings(s.Source, identifier) {
			all = append(all, requested{Subject{Identifier: other.Identifier, Source: s.Source}, s.position})
		}
	}
	return all, nil
}

// Spelling is a stored cell that matched an entry without being its text. It exists only in memory and between nodes.
type Spelling struct {
	Cell  string `json:"cell"`
	Entry Entry  `json:"entry"`
}

// WithPseudonyms returns the list with the pseudonyms of some spellings, or l itself if it has them all. A mask hashes
// a cell as it is, so these are known only once the tables have been searched.
func (l *List) WithPseudonyms(policy *access.Policy, labels []string, spellings []Spelling) *List {
	entries, seen := slices.Clip(l.entries), map[[2]string]bool{}
	add := func(e Entry, text string) {
		key := [2]string{text, e.Source}
		sameSource := func(other *Entry) bool { return other.Source == e.Source }
		if !seen[key] && !slices.ContainsFunc(l.Find([]byte(text), false), sameSource) {
			e.Number = false
			entries = append(entries, l.hashed(e, text))
		}
		seen[key] = true
	}

	for _, s := range spellings {
		for _, label := range labels {
			secret := policy.HashKey(label)
			if label != subject.KeyLabel {
				add(s.Entry, subject.Pseudonym(secret, s.Cell))
			}
			if s.Entry.Number && s.Entry.Source != "" {
				key := subject.Key(s.Entry.Source, string(subject.PlainNumber([]byte(s.Cell))))
				add(Entry{Keyed: true, Position: s.Entry.Position}, subject.Under(label, secret, key))
			}
		}
	}
	if len(entries) == len(l.entries) {
		return l
	}
	return newList(l.key, entries)
}

// withUnknownSources lists the subjects from whose source no table has ever had a delivery.
func withUnknownSources(snap *catalog.Snapshot, tables []*schema.Table, subjects []Subject) (unknown []Subject) {
	known := map[string]bool{"": true}
	for _, t := range tables {
		for source := range snap.Sources(t.ID) {
			known[source] = true
		}
	}
	for _, s := range subjects {
		if len(known) > 1 && !known[strings.TrimSpace(s.Source)] {
			unknown = append(unknown, s)
		}
	}
	return unknown
}

func hashLabels(tables []*schema.Table, policy *access.Policy) (labels []string) {
	for _, t := range tables {
		labels = append(labels, t.Subject.HashLabels()...)
		if t.Protected {
			labels = append(labels, subject.ProtectedLabel)
		}
		if len(t.CarriedPatients()) > 0 {
			labels = append(labels, subject.CarriedLabel)
		}
	}
	labels = append(labels, policy.HashLabels()...) // a study may load an extract that it has downloaded
	slices.Sort(labels)
	return slices.Compact(labels)
}

func checkSubjects(tables []*schema.Table, subjects []Subject) error {
	switch {
	case len(subjects) == 0:
		return errs.New(errs.Invalid, "bad-erasure", "the erasure names nobody")
	case len(subjects) > MaxSubjects:
		return errs.New(errs.TooLarge, "bad-erasure", "one erasure takes at most %d people", MaxSubjects).
			WithHint("send the others in a second one")
	case len(tables) == 0:
		return errs.New(errs.Conflict, "no-subject", "no table names its subject column, so nothing can be erased").
			WithHint("run ALTER TABLE name SET SUBJECT (column), with PER SOURCE if each source has its own numbers")
	}

	malformed := func(text string) bool {
		return len(text) > MaxIdentifierBytes || !utf8.ValidString(text) ||
			strings.ContainsFunc(text, unicode.IsControl)
	}
	perSource := slices.IndexFunc(tables, func(t *schema.Table) bool { return t.Subject.PerSource })
	for i, s := range subjects {
		identifier, source := strings.TrimSpace(s.Identifier), strings.TrimSpace(s.Source)
		if identifier == "" || malformed(identifier) || malformed(source) {
			return errs.New(errs.Invalid, "bad-erasure", "subject %d needs an identifier; it and the source must each "+
				"be one line of UTF-8 of at most %d bytes", i+1, MaxIdentifierBytes)
		}
		isHeading := func(t *schema.Table) bool { return t.Column(identifier) == t.ColumnByID(t.Subject.Column) }
		if slices.ContainsFunc(tables, isHeading) {
			return errs.New(errs.Invalid, "bad-erasure", "subject %d is the name of a subject column", i+1).
				WithHint("leave the heading out")
		}
		if source == "" && perSource >= 0 {
			return errs.New(errs.Meaning, "source-required", "subject %d needs its source: in table %q, two sources "+
				"may give one identifier to different people", i+1, tables[perSource].Name).
				WithHint("name the source of each identifier")
		}
	}
	return nil
}
