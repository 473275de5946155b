package dialect

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/storage/plural"
)

// PresetFHIR is the value of preset= that reads each line as a FHIR Observation.
const PresetFHIR = "fhir"

// fhirFields lists the fields of such a file. Each takes the first of its paths that has a value.
var fhirFields = [...]struct {
	heading string
	role    meaning.Role
	paths   []string
}{
	{"result_id", meaning.ResultID, []string{"id", "identifier[0].value"}},
	{"patient", meaning.Patient, []string{fhirReference}}, // see patientOf
	{"taken", meaning.Time, []string{"effectiveDateTime", "effectivePeriod.start", "effectiveInstant"}},
	{"test", meaning.Test, []string{loincCoding + ".code", "code.coding[0].code", "code.text"}},
	{"test_name", meaning.TestName, []string{loincCoding + ".display", "code.text", "code.coding[0].display"}},
	{"value", meaning.Value, []string{
		"valueQuantity.value", "valueInteger", "valueString", "valueBoolean", "valueCodeableConcept.text",
		"valueCodeableConcept.coding[0].display", "valueCodeableConcept.coding[0].code",
	}},
	{"unit", meaning.Unit, []string{fhirUnit, fhirUnitCode}},
	{"ref_low", meaning.Low, nil}, // see limitsOf
	{"ref_high", meaning.High, nil},
	{"status", meaning.Status, []string{"status"}},
}

const (
	loincCoding   = "code.coding[system=http://loinc.org]"
	fhirType      = "resourceType"
	fhirReference = "subject.reference"
	fhirUnit      = "valueQuantity.unit"
	fhirUnitCode  = "valueQuantity.code"

	// A modifier can change the meaning of all other members, as by negating them. R4 forbids a reader to ignore one
	// that it does not know, and Assay knows none.
	fhirUnknownModifier = "the line has a modifierExtension or implicitRules, which may change what it means"
)

// isPresent reports whether a member has content. Some writers give an absent one as null or as an empty list.
func isPresent(member []byte) bool {
	content := bytes.Trim(member, "[] \t\"")
	return len(content) > 0 && string(content) != "null"
}

// fhirUnread has the results that do not fit into one cell.
var fhirUnread = []string{
	"component", "valueRange", "valueRatio", "valueSampledData", "valueTime", "valueDateTime", "valuePeriod",
}

var fhirObservation = regexp.MustCompile(`^\s*\{.*"resourceType"\s*:\s*"Observation"`)

// isFHIR reports whether the preset applies. It is not detected if the table or the mapping deals with the members.
func (f *File) isFHIR(head []byte, cfg *Config) bool {
	if cfg.Options.Preset != "" || !cfg.Options.DetectPreset {
		return cfg.Options.Preset == PresetFHIR
	}
	hasPaths := slices.ContainsFunc(f.parsePaths(), func(p jsonscan.Path) bool {
		return p.Explicit() || p.StartsAt("code")
	})
	return !hasPaths && !cfg.knows(fhirType) && fhirObservation.Match(head)
}

// openFHIR gives the file the fields of fhirFields. Unless the mapping says otherwise, each fills the column that has
// its role.
func (f *File) openFHIR(r io.Reader, cfg *Config) {
	f.Dialect.Preset = PresetFHIR
	f.today = time.Now().UTC().Format(time.DateOnly)
	if cfg.Subjects != nil {
		f.today = cfg.Subjects.today
	}
	f.fhir = f.newFHIRScanner(r)
	f.Scanner = f.fhir
	f.Width = len(fhirFields)

	f.mapping = map[string]*string{}
	maps.Copy(f.mapping, cfg.Rename)
	var headings []string
	for _, field := range fhirFields {
		headings = append(headings, field.heading)
		if cfg.Roles == nil || (&Config{Rename: cfg.Rename}).knows(field.heading) {
			continue
		}
		isEssential := slices.Contains([]meaning.Role{meaning.Patient, meaning.Test, meaning.Value}, field.role)
		if column := cfg.Roles.Heading(field.role); column != "" {
			f.mapping[field.heading] = &column
		} else if !isEssential && !cfg.knows(field.heading) {
			f.mapping[field.heading] = nil
		}
	}
	f.name(headings)
	f.fhir.subjects.Column = f.Names[slices.Index(headings, "patient")]
}

// fhirScanner turns lines into records of fhirFields.
type fhirScanner struct {
	*jsonscan.Scanner
	file   *File
	at     fhirPlaces
	unread csvscan.Occurrences

	unranged        csvscan.Occurrences    // the lines whose reference ranges were all left out
	knownRanges     map[string]*fhirRanges // by their text
	knownRangeBytes int

	subjects      *FHIRSubjects
	lastReference string // that was stored as it was sent; the results of a sample follow each other
}

// fhirPlaces has the index of each path among the fields of a line.
type fhirPlaces struct {
	resourceType, modifierExtension, implicitRules         int
	reference, subjectType                                 int
	idSystem, idValue, idUse, idEnd                        int // of subject.identifier
	comparator, unit, unitSystem, unitCode, referenceRange int

	unread []int   // of fhirUnread
	fields [][]int // of the paths of fhirFields
}

func (f *File) newFHIRScanner(r io.Reader) *fhirScanner {
	cfg := jsonscan.Config{
		LineBytes: f.Limits.LineBytes, MaxKeys: f.Limits.Columns, Point: f.Dialect.Decimal[0],
		Nested: func(string) jsonscan.Nesting { return jsonscan.Accept },
	}
	place := func(name string) int {
		path, _ := jsonscan.ParsePath(jsonscan.PathPrefix + name) // they are constants
		if !slices.Contains(cfg.Keys, path.Name) {
			cfg.Paths, cfg.Keys = append(cfg.Paths, path), append(cfg.Keys, path.Name)
		}
		return slices.Index(cfg.Keys, path.Name)
	}
	places := func(names []string) (all []int) {
		for _, name := range names {
			all = append(all, place(name))
		}
		return all
	}

	at := fhirPlaces{
		resourceType: place(fhirType), modifierExtension: place("modifierExtension"),
		implicitRules: place("implicitRules"), reference: place(fhirReference), subjectType: place("subject.type"),
		idSystem: place("subject.identifier.system"), idValue: place("subject.identifier.value"),
		idUse: place("subject.identifier.use"), idEnd: place("subject.identifier.period.end"),
		comparator: place("valueQuantity.comparator"), unit: place(fhirUnit), unitCode: place(fhirUnitCode),
		unitSystem: place("valueQuantity.system"), referenceRange: place("referenceRange"), unread: places(fhirUnread),
	}
	for _, field := range fhirFields {
		at.fields = append(at.fields, places(field.paths))
	}
	// The order of the paths decides which of several faults a line is rejected for.
	slices.SortFunc(cfg.Paths, func(a, b jsonscan.Path) int { return strings.Compare(a.Name, b.Name) })

	return &fhirScanner{
		Scanner: jsonscan.New(r, cfg), file: f, at: at,
		knownRanges: map[string]*fhirRanges{}, subjects: newFHIRSubjects(f.today),
	}
}

// Next implements Scanner.
func (s *fhirScanner) Next(ch *csvscan.Chunk) error {
	if err := s.Scanner.Next(ch); err != nil {
		return err
	}
	for i := range ch.Records {
		if ch.Records[i].Fault != csvscan.NoFault {
			continue
		}
		if fault := s.flatten(ch, &ch.Records[i]); fault != "" {
			ch.SetFault(i, fault)
		}
	}
	return nil
}

// flatten replaces the fields of a record, which has one for each path, or returns why it cannot.
func (s *fhirScanner) flatten(ch *csvscan.Chunk, rec *csvscan.Record) (fault string) {
	row, at := ch.Row(rec), &s.at
	first := func(places ...int) csvscan.Field {
		for _, place := range places {
			if cell := row[place]; len(ch.Bytes(cell)) > 0 {
				return cell
			}
		}
		return csvscan.Field{}
	}
	if string(ch.Bytes(first(at.resourceType))) != "Observation" {
		return "the line is not a FHIR Observation"
	}
	if isPresent(ch.Bytes(first(at.modifierExtension))) || isPresent(ch.Bytes(first(at.implicitRules))) {
		return fhirUnknownModifier
	}
	limits, fault := s.limitsOf(ch, rec)
	if fault != "" {
		return fault
	}
	patient, fault := s.patientOf(ch, rec, first(at.reference), string(ch.Bytes(first(at.subjectType))))
	if fault != "" {
		return fault
	}
	row[at.reference] = patient
	if first(at.unread...) != (csvscan.Field{}) {
		s.unread.Add(rec.Line)
	}

	var cells [len(fhirFields)]csvscan.Field
	for i := range fhirFields {
		cells[i] = first(at.fields[i]...)
		switch fhirFields[i].role {
		case meaning.Low:
			cells[i] = limits[0]
		case meaning.High:
			cells[i] = limits[1]
		case meaning.Unit: // the display text may be "gram per deciliter"
			if bytes.Contains(ch.Bytes(first(at.unitSystem)), []byte("unitsofmeasure.org")) {
				cells[i] = first(at.unitCode, at.unit)
			}
		case meaning.Value:
			var ok bool
			if cells[i], ok = s.file.mergeCells(ch, cells[i], first(at.comparator)); !ok {
				return "the comparator is none of <, <=, >= and >"
			}
		}
	}
	rec.Fields = uint32(copy(row, cells[:]))
	return ""
}

func (s *fhirScanner) warnings() (all []string) {
	if s.unread.Count > 0 {
		all = append(all, fmt.Sprintf("components, ranges, ratios and times are not read as values, which concerns "+
			"%s; to load them, name their paths in a mapping", plural.Count(s.unread.Count, "Observation")))
	}
	if s.unranged.Count > 0 && s.storesLimits() {
		all = append(all, fmt.Sprintf("line %d: no reference range is stored for %s without exactly one normal range "+
			"in the result's unit; export only the range that applies to the patient",
			s.unranged.Line, plural.Count(s.unranged.Count, "Observation")))
	}
	return all
}

func (s *fhirScanner) storesLimits() bool {
	for i, field := range fhirFields {
		if isLimit := field.role == meaning.Low || field.role == meaning.High; isLimit && !s.file.Ignores(i) {
			return true
		}
	}
	return false
}
