package sources

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
	"github.com/assaydb/assay/storage/subject"
)

// Kind is the kind of catalog record that stores a Source, under its code.
const Kind = catalog.SourceKind

// Limits of the list. Every node holds it in memory.
const (
	MaxSources   = 20_000
	MaxContacts  = 20
	maxTextBytes = 256

	maxWriteBytes = 1 << 20 // of one command
)

// Source is a hospital, or whoever else delivers.
type Source struct {
	Code        string   `json:"source"`
	Name        string   `json:"name,omitempty"`
	Contacts    []string `json:"contacts,omitempty"`     // free text; reminders go to the mail addresses in it
	FirstPeriod string   `json:"first_period,omitempty"` // nothing is expected before it
	LastPeriod  string   `json:"last_period,omitempty"`  // nor after it

	// DistinctFrom lists other hospitals whose codes differ from this one only in case or blanks.
	DistinctFrom []string `json:"distinct_from,omitempty"`
}

// Check validates all but the periods, which need the calendar.
func (s *Source) Check() error {
	if s.Code == "" || s.Code != strings.TrimSpace(s.Code) {
		return ErrBad("the code %.80q is empty, or begins or ends with a blank", s.Code)
	}
	if len(s.Contacts) > MaxContacts {
		return ErrBad("%.80q has %d contacts; %d are allowed", s.Code, len(s.Contacts), MaxContacts)
	}
	for _, other := range s.DistinctFrom {
		isTwin := other != s.Code && subject.FoldSource(other) == subject.FoldSource(s.Code)
		if !isTwin || other != strings.TrimSpace(other) {
			return ErrBad("distinct_from takes codes that differ from %.80q only in case or inner blanks", s.Code)
		}
	}
	for _, text := range slices.Concat([]string{s.Code, s.Name}, s.Contacts, s.DistinctFrom) {
		if len(text) > maxTextBytes || !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
			return ErrBad("the code, name and each contact of %.80q must be one line of at most %d bytes",
				s.Code, maxTextBytes)
		}
	}
	return nil
}

// ErrBad reports an invalid entry.
func ErrBad(format string, args ...any) *errs.Error {
	return errs.New(errs.Meaning, "bad-source", format, args...)
}

// ErrUnknown reports a code that the list lacks, or hides from the caller.
func ErrUnknown(code string) *errs.Error {
	return errs.New(errs.NotFound, "unknown-source", "there is no hospital %.80q on the list", code)
}

var mailAddress = regexp.MustCompile(`[^\s<>()\[\],;:"@]+@[\pL\pN-]+(?:\.[\pL\pN-]+)*`)

// Addresses returns the distinct mail addresses in the contacts.
func (s *Source) Addresses() (list []string) {
	for _, address := range mailAddress.FindAllString(strings.Join(s.Contacts, " "), -1) {
		if !slices.ContainsFunc(list, func(known string) bool { return strings.EqualFold(known, address) }) {
			list = append(list, address)
		}
	}
	return list
}

func decode(code, body string) (s Source, _ error) {
	if err := storedjson.Decode(body, &s, "hospital %q", code); err != nil {
		return Source{Code: code}, errs.As(err).WithHint("ask a steward to remove it from the list, and add it again")
	}
	s.Code = code
	return s, nil
}

// Get returns the entry with a code. A damaged entry is listed, and has only its code.
func Get(snap *catalog.Snapshot, code string) (s Source, listed bool, err error) {
	body, listed := snap.Records(Kind).Get(code)
	s, err = decode(code, body)
	return s, listed, err
}

// IsListed reports whether the list has a code.
func IsListed(snap *catalog.Snapshot, code string) bool {
	_, listed := snap.Records(Kind).Get(code)
	return listed
}

// All yields the entries in the order of their codes. A damaged entry has only its code, and comes with its error.
func All(snap *catalog.Snapshot) iter.Seq2[Source, error] {
	return func(yield func(Source, error) bool) {
		for code, body := range snap.Records(Kind).Prefix("") {
			if !yield(decode(code, body)) {
				return
			}
		}
	}
}

// Codes returns the codes of the list, sorted.
func Codes(snap *catalog.Snapshot) []string {
	codes := []string{}
	for code := range snap.Records(Kind).Prefix("") {
		codes = append(codes, code)
	}
	return codes
}

// Version changes whenever the list does. It is 0 if there never was one.
func Version(snap *catalog.Snapshot) uint64 { return snap.Records(Kind).Version() }

// CanEdit checks the right to change the list, which all tables share.
func CanEdit(rights *access.Rights) error { return rights.Can(access.Manage) }

// Put adds or replaces checked entries, as the context's principal. A long list takes several commands; if one fails,
// the same call completes it.
func Put(ctx context.Context, store *access.Store, list ...Source) error {
	if err := CanEdit(store.Rights(ctx)); err != nil {
		return err
	}
	snap := store.Catalog().Snapshot()
	if err := cmp.Or(CheckRoom(snap, list), CheckTwins(snap, store.Rights(ctx), list)); err != nil {
		return err
	}

	for len(list) > 0 {
		cmd := &catalog.WriteRecords{}
		for size := 0; len(list) > 0 && size < maxWriteBytes; list = list[1:] {
			body, _ := json.Marshal(list[0]) // strings always encode
			cmd.Put = append(cmd.Put, catalog.Record{Kind: Kind, Name: list[0].Code, Body: string(body)})
			size += len(body)
		}
		if err := store.Write(ctx, cmd); err != nil {
			return err
		}
	}
	return nil
}

// CheckRoom refuses entries with which the list would exceed MaxSources.
func CheckRoom(snap *catalog.Snapshot, added []Source) error {
	codes := Codes(snap)
	for _, s := range added {
		codes = append(codes, s.Code)
	}
	slices.Sort(codes)
	if n := len(slices.Compact(codes)); n > MaxSources {
		return errs.New(errs.Limit, "limit-exceeded", "the list would have %d hospitals; %d are allowed", n, MaxSources)
	}
	return nil
}

// Delete removes an entry, as the context's principal. Deliveries and users with its code stay.
func Delete(ctx context.Context, store *access.Store, code string) error {
	if err := cmp.Or(CanEdit(store.Rights(ctx)), store.Catalog().Barrier(ctx)); err != nil {
		return err
	}
	if !IsListed(store.Catalog().Snapshot(), code) {
		return ErrUnknown(code)
	}
	return store.Write(ctx, &catalog.WriteRecords{Put: []catalog.Record{{Kind: Kind, Name: code}}})
}
