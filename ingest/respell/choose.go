package respell

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Load is a FHIR file on its way into a table.
type Load struct {
	Lists    roster.Lists
	Table    *schema.Table // nil if the load creates it
	Source   string
	Options  *dialect.Options
	Subjects *dialect.FHIRSubjects
	IsErased func(identifier string) bool // nil if nobody can be
	// HasFHIRFiles reports whether the source has delivered FHIR before.
	HasFHIRFiles func(context.Context) bool
}

// Choice says how to store the patients of a file.
type Choice struct {
	// These are for dialect.Config.
	Spellings map[string]string
	Numbers   map[string]dialect.FHIRNumber
	// ChangesNumbers says that Numbers differ from the provisional ones, with which the file was examined.
	ChangesNumbers bool

	// These are for the source's record; see Choice.Record.
	Servers, Systems []string
	OtherSystems     bool
	declaresSystem   bool

	Warnings, Notes []string // they quote no identifier
}

// Respells reports whether some patient is not stored as a first pass over the file has read it. c may be nil.
func (c *Choice) Respells() bool {
	if c == nil {
		return false
	}
	for sent, stored := range c.Spellings {
		// A first pass reads a reference such as #p as the patient's identifier.
		if stored != "" && stored != sent || strings.HasPrefix(sent, "#") {
			return true
		}
	}
	return len(c.Numbers) > 0
}

// Record puts the choice into the source's record, and reports whether that has changed.
func (c *Choice) Record(r *fhir.Record) (changed bool, _ error) {
	changed = c.Servers != nil && r.Replace(c.Servers)
	if c.Systems == nil || slices.Equal(r.Systems, c.Systems) {
		return changed, nil
	}
	if r.Systems != nil && !c.declaresSystem {
		return false, errs.New(errs.Meaning, "ambiguous-file", "another file of this source has just been loaded with "+
			"another identifier system; nothing was loaded").WithHint("send the file again")
	}
	r.Systems, r.OtherSystems = c.Systems, c.OtherSystems
	return true, nil
}

func canonical(identifier string) string { return string(subject.Canonical([]byte(identifier))) }

func (l *Load) isTarget(t *schema.Table) bool { return l.Table != nil && t.ID == l.Table.ID }

func (l *Load) sharesNumbers() bool { return l.Table == nil || !l.Table.Subject.PerSource }

// Choose decides on the spellings. It refuses a file whose contained patients it cannot tell from stored ones.
func (l *Load) Choose(ctx context.Context) (*Choice, error) {
	k, err := l.readKnown(ctx)
	if err != nil {
		return nil, err
	}
	c := &chooser{Load: l, known: k, Choice: Choice{Spellings: map[string]string{}}}
	if err := c.chooseServers(); err != nil {
		return nil, err
	}

	// An erasure under one of the file's spellings holds for the others too.
	c.inThisFile = spellings{}
	for sent := range l.Subjects.References {
		k.add(c.inThisFile, canonical(sent))
	}
	for sent := range l.Subjects.References {
		if r, ok := fhir.Parse(canonical(sent)); ok {
			c.Spellings[sent] = c.spell(r)
		} else if strings.HasPrefix(sent, "#") {
			if err := c.spellContained(sent); err != nil {
				return nil, err
			}
		}
	}

	c.declaresSystem = l.Options.FHIRSystem != ""
	if err := c.chooseNumbers(ctx); err != nil {
		return nil, err
	}

	if k.versions || c.hasSeveral {
		c.Warnings = append(c.Warnings, "some of this source's patients are stored with a version or under several "+
			"references, so queries count them twice; have a steward merge them, as in "+
			"/docs/upgrading#finish-the-upgrade")
	}
	return &c.Choice, nil
}

type chooser struct {
	*Load
	*known
	Choice

	inThisFile spellings
	hasSeveral bool // some patient is stored under several spellings

	hasOtherNumbers bool // some patient is known under another identifier than the current one
}

// chooseServers sets Servers to those that the source's relative references lead to. A file does not say which that is,
// so unless it is declared or recorded, it is the only one that the source has ever named.
func (c *chooser) chooseServers() error {
	inFile := map[string]bool{}
	for sent := range c.Subjects.References {
		if r, ok := fhir.Parse(canonical(sent)); ok {
			inFile[r.Server] = true
		}
	}
	hasRelative := inFile[""]
	delete(inFile, "")

	snap := c.Lists.Snap
	var record fhir.Record
	var ofTable fhir.Servers
	if c.Table != nil {
		var err error
		if record, err = fhir.RecordOf(snap, c.Table.ID, c.Source); err != nil {
			return err
		}
		ofTable, _ = fhir.ServersIn(snap, c.Table.ID) // another source's damage must not stop this one
	}

	switch declared := c.Options.FHIRServers(); {
	case declared != nil:
		c.Servers = declared
	case record.Servers != nil:
		c.Servers = record.Servers
	default:
		c.adoptOnlyServer(inFile, hasRelative || c.known.servers[""], ofTable)
	}

	foreign := slices.DeleteFunc(slices.Sorted(maps.Keys(inFile)), c.isOwn)
	declaredNone := c.Servers != nil && len(c.Servers) == 0
	if len(foreign) > 0 && c.Options.FHIRBase == "" && !declaredNone {
		c.Warnings = append(c.Warnings, fmt.Sprintf("the patients of the server %.200q keep its URL, since the same "+
			"number may be somebody else on another server; if it is this source's own, send the file with fhir_base=",
			foreign[0]))
	}
	if hasRelative && len(c.Servers) == 0 && len(ofTable) > 0 && c.sharesNumbers() && c.otherSource {
		c.Warnings = append(c.Warnings, "the table's sources share their patients' numbers, so this file's relative "+
			"references count as those of another source's server; if that is wrong, make the subject PER SOURCE")
	}
	return nil
}

// adoptOnlyServer says that it did so, with a warning if that merges absolute references with relative ones.
func (c *chooser) adoptOnlyServer(inFile map[string]bool, merges bool, ofTable fhir.Servers) {
	theirs := slices.Concat(slices.Collect(maps.Values(ofTable))...)
	named := maps.Clone(inFile)
	if !c.otherSource || len(theirs) == 0 { // otherwise the stored ones may be those that other sources have named
		maps.Copy(named, c.known.servers)
	}
	delete(named, "")
	everywhere, _ := fhir.ServersIn(c.Lists.Snap)
	if c.Source != "" { // loads without one may come from anybody
		for _, server := range everywhere[strings.TrimSpace(c.Source)] {
			named[server] = true
		}
	}
	if len(named) != 1 {
		return
	}

	// Where sources share their numbers, the stored relative references may lead to another source's server.
	only := slices.Collect(maps.Keys(named))
	hasRelative := c.known.servers[""] || len(theirs) > 0
	if c.otherSource && hasRelative && !slices.Contains(theirs, only[0]) {
		return
	}
	c.Servers = only
	remark := fmt.Sprintf("%.200q counts as this source's own FHIR server, so its patients are those of relative "+
		"references; declare fhir_base= if that is wrong", only[0])
	if merges {
		c.Warnings = append(c.Warnings, remark)
	} else {
		c.Notes = append(c.Notes, remark)
	}
}

func (c *chooser) isOwn(server string) bool {
	return server == "" || slices.Contains(c.Servers, server)
}

// ofPatient returns those of some spellings that name the patient of a reference, shortest first.
func (c *chooser) ofPatient(all spellings, r fhir.Reference) (same []string) {
	for _, text := range all[r.Patient] {
		if other, _ := fhir.Parse(text); other.Server == r.Server || c.isOwn(other.Server) && c.isOwn(r.Server) {
			same = append(same, text)
		}
	}
	slices.SortFunc(same, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return same
}

// spell returns the text to store. A wish comes first, and then the rows that the patient has.
func (c *chooser) spell(r fhir.Reference) string {
	if erased := c.erasedSpelling(r); erased != "" {
		return erased // which the intake leaves out
	}

	stored, listed := c.ofPatient(c.stored, r), c.ofPatient(c.listed, r)
	c.hasSeveral = c.hasSeveral || len(stored) > 1
	if hidden := c.ofPatient(c.hidden, r); len(hidden) > 0 {
		return firstIn(hidden, stored) // a row policy compares the text as it is
	}
	if len(stored) == 0 {
		if len(listed) > 0 {
			return listed[0]
		}
		return c.newSpelling(r)
	}

	// The platform's list hides the spellings without a version by itself; see fhir.Servers.Spellings.
	choice := stored[0]
	if slices.Contains(stored, r.String()) {
		choice = r.String()
	}
	chosen, _ := fhir.Parse(choice)
	if len(listed) == 0 || slices.Contains(listed, choice) {
		return choice
	}
	if other := firstIn(listed, stored); chosen.Version != "" || slices.Contains(stored, other) {
		return other
	}
	return choice
}

// firstIn returns the first of some spellings that is among the preferred ones, or else the very first.
func firstIn(all, preferred []string) string {
	return all[max(0, slices.IndexFunc(all, func(text string) bool { return slices.Contains(preferred, text) }))]
}

// newSpelling follows a source whose stored references are all absolute, since its other files will be so too.
func (c *chooser) newSpelling(r fhir.Reference) string {
	r.Version = ""
	if !c.isOwn(r.Server) {
		return r.String()
	}
	r.Server = ""
	isStored := func(server string) bool { return c.known.servers[server] }
	if at := slices.IndexFunc(c.Servers, isStored); at >= 0 && !isStored("") {
		r.Server = c.Servers[at]
	}
	return r.String()
}

// An erasure is known only as a hash of its exact text, so its version must be guessed. Servers count from 1.
const (
	minVersionsTried = 100
	maxVersionsTried = 1000
)

// erasedSpelling returns a spelling under which the patient was erased, or "".
func (c *chooser) erasedSpelling(r fhir.Reference) string {
	if c.IsErased == nil {
		return ""
	}
	last := minVersionsTried
	for _, text := range c.ofPatient(c.inThisFile, r) {
		if c.IsErased(text) {
			return text
		}
		sent, _ := fhir.Parse(text)
		if n, err := strconv.Atoi(sent.Version); err == nil {
			last = max(last, min(n, maxVersionsTried))
		}
	}

	servers := []string{r.Server}
	if c.isOwn(r.Server) {
		servers = append([]string{""}, c.Servers...)
	}
	for _, server := range servers {
		other := fhir.Reference{Server: server, Patient: r.Patient}
		for version := 1; version <= last+1; version++ {
			if text := other.String(); c.IsErased(text) {
				return text
			}
			other.Version = strconv.Itoa(version)
		}
	}
	return ""
}

// spellContained keeps a reference such as #p in place of the patient's identifier where it names somebody already.
// Some sources give each patient a reference of their own, and others use one for all.
func (c *chooser) spellContained(sent string) error {
	key, declared := canonical(sent), c.Options.FHIRContained
	switch {
	case declared == "id", c.IsErased != nil && c.IsErased(key):
		c.Spellings[sent] = sent
	case len(c.listed[key]) > 0:
		return errs.New(errs.Meaning, "contained-patient", "a list of people names a patient by a reference such as "+
			"#p, which means nothing outside its line; nothing was loaded").
			WithHint("have a steward replace it with the patient's identifier, in the stored rows and on the list; " +
				"if each patient has a reference of their own, declare fhir_contained=id")
	case len(c.stored[key]) > 0 && declared == "" && !c.Subjects.Shared[sent]:
		return errs.New(errs.Meaning, "contained-patient", "stored rows name a patient by a reference such as #p, "+
			"and the file does not show whether that is always the same patient; nothing was loaded").
			WithHint("declare fhir_contained=id if each patient has a reference of their own, or else " +
				"fhir_contained=identifier")
	}
	return nil
}
