package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
)

// fhirSite loads Observations whose values count up from 1.
type fhirSite struct {
	site
	values, months int
}

func openFHIRSite(t *testing.T, subject string) *fhirSite {
	s := openSite(t, nil).withUsers()
	s.sql("CREATE TABLE labs (result_id TEXT, patient TEXT, test TEXT, value INT) "+
		"SUBJECT (patient) "+subject+" PROTECTED", "GRANT SELECT ON labs TO ana")
	return &fhirSite{site: s}
}

func (s *fhirSite) nextPeriod() string {
	s.months++
	return fmt.Sprintf("2025-%02d", s.months)
}

// storeAsIs stores references as version 0.5 did.
func (s *fhirSite) storeAsIs(references ...string) {
	file := "result_id,patient,test,value\n"
	for _, reference := range references {
		s.values++
		file += fmt.Sprintf("R%d,%s,K,%[1]d\n", s.values, reference)
	}
	s.deliver("labs", "H1", s.nextPeriod(), file)
}

// tryObservations takes a reference for each line, or the members that say who its subject is.
func (s *fhirSite) tryObservations(options string, subjects ...string) (*ingest.Receipt, error) {
	const line = `{"resourceType":"Observation","id":"R%d","code":{"text":"K"},"valueInteger":%[1]d,%s}`
	var file string
	for _, subject := range subjects {
		if !strings.HasPrefix(subject, `"`) {
			subject = fmt.Sprintf(`"subject":{"reference":%q}`, subject)
		}
		s.values++
		file += fmt.Sprintf(line+"\n", s.values, subject)
	}
	return s.upload(options+"&table=labs&source=H1&preset=fhir&max_rejects=9&period="+s.nextPeriod()+
		"&columns=taken:|test_name:|unit:|ref_low:|ref_high:|status:", file)
}

func (s *fhirSite) observe(options string, subjects ...string) *ingest.Receipt {
	s.Helper()
	r, err := s.tryObservations(options, subjects...)
	s.must(err)
	if r.State != "" {
		s.Fatalf("the file is held: %s", r.HeldFor)
	}
	return r
}

// expectPatients checks the rows of each patient, written as "Patient/1,2 | Patient/2,1".
func (s *fhirSite) expectPatients(want string) {
	s.Helper()
	s.expect("SELECT patient, COUNT(*) FROM labs GROUP BY patient", want, "")
}

func (s *fhirSite) expectWarning(r *ingest.Receipt, text string) {
	s.Helper()
	if !strings.Contains(strings.Join(r.Warnings, "\n"), text) {
		s.Errorf("no warning says %q: %q", text, r.Warnings)
	}
}

func containing(id, system, identifier string) string {
	return fmt.Sprintf(`"subject":{"reference":"#%s"},"contained":[{"resourceType":"Specimen","id":"s"},`+
		`{"resourceType":"Patient","id":"%[1]s","identifier":[{"system":%q,"value":%q}]}]`, id, system, identifier)
}

func TestFHIRPatientIsOnePatient(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	r := s.observe("", "Patient/1", "Patient/1/_history/2", "https://a/r4/Patient/1",
		"https://a/r4/Patient/2/_history/1", "Patient/3", "Patient/4", "urn:uuid:5")
	s.expectWarning(r, "own FHIR server")
	s.expectPatients("Patient/1,3 | Patient/2,1 | Patient/3,1 | Patient/4,1 | urn:uuid:5,1")

	// A wish may come in any spelling.
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'Patient/1'), ('', 'https://a/r4/Patient/2/_history/7')")
	s.erase("https://a/r4/Patient/3@H1 https://b/Patient/4@H1")
	s.as("ana").expectValues("labs", "6 7")

	s.observe("fhir_base=https://new", "https://new/Patient/4")
	s.as("ana").expectValues("labs", "6 7 8")
	s.expectPatients("Patient/1,3 | Patient/2,1 | Patient/4,2 | urn:uuid:5,1")
}

func TestFHIRServersStayApart(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.observe("", "https://a/Patient/1")
	s.expectWarning(s.observe("", "https://b/Patient/1/_history/1", "https://a/Patient/1"), `"https://b" keep its URL`)
	s.expectPatients("Patient/1,2 | https://b/Patient/1,1")

	s = openFHIRSite(t, "PER SOURCE")
	s.expectWarning(s.observe("", "https://a/Patient/1", "https://b/Patient/1", "Patient/1"), "fhir_base=")
	s.expectPatients("Patient/1,1 | https://a/Patient/1,1 | https://b/Patient/1,1")

	s = openFHIRSite(t, "")
	s.observe("", "https://a/Patient/1")
	s.expectWarning(s.observe("source=H2", "https://b/Patient/1"), "keep its URL")
	s.observe("source=H3", "https://a/Patient/1")
	s.expectWarning(s.observe("source=H4", "Patient/2"), "PER SOURCE")
	s.expectPatients("Patient/1,2 | Patient/2,1 | https://b/Patient/1,1")
}

func TestFHIRSubjectsOfOtherKinds(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	r := s.observe("fhir_system=mrn", containing("p", "mrn", "A1"), containing("p", "mrn", "A2"), containing("q", "mrn", "A1"),
		containing("p", "", ""), containing("p", "", ""),
		containing("p", "insurer", "A1"), "#p", "Device/analyser1", "https://a/Group/5",
		`"subject":{"type":"Device","identifier":{"value":"7"}}`,
		`"subject":{"reference":"#d"},"contained":[{"resourceType":"Device","id":"d"}]`)
	s.expectPatients("A1,2 | A2,1 | Observation/R4#p,1 | Observation/R5#p,1")
	if r.Rejected != 6 {
		t.Errorf("%d lines were rejected", r.Rejected)
	}
}

func TestFHIRSplitsNoStoredPatient(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.storeAsIs("https://a/Patient/1", "https://a/Patient/2/_history/4")
	r := s.observe("", "https://a/Patient/1", "Patient/1", "https://a/Patient/2/_history/5", "https://a/Patient/3")
	s.expectWarning(r, "merge them")
	s.expectPatients("https://a/Patient/1,3 | https://a/Patient/2/_history/4,2 | https://a/Patient/3,1")

	s.sql("INSERT INTO opt_outs VALUES ('H1', 'Patient/1'), ('H1', 'https://a/Patient/2/_history/4')")
	s.as("ana").expectValues("labs", "6")
	s.sql("UPDATE labs SET patient = SUBSTRING_INDEX(patient, '/_history/', 1) " +
		"WHERE patient LIKE '%Patient/%/_history/%'")
	s.as("ana").expectValues("labs", "6")
	if r := s.observe("", "Patient/2"); strings.Contains(fmt.Sprint(r.Warnings), "merge them") {
		t.Errorf("after the merge: %q", r.Warnings)
	}
	s.as("ana").expectValues("labs", "6")
}

func TestFHIRWishesFindStoredSpellings(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.storeAsIs("Patient/1", "Patient/1/_history/2", "https://a/Patient/1/_history/3", "Patient/2/_history/1",
		"Patient/3/_history/5", "https://a/Patient/3", "Patient/4")
	listed := s.sql("INSERT INTO opt_outs VALUES ('H1', 'Patient/1'), ('H1', 'Patient/2')")
	if strings.Contains(listed.warnings, "entries-unmatched") {
		t.Errorf("the warnings are %q", listed.warnings)
	}
	s.as("ana").expectValues("labs", "5 6 7")

	// A version is the same patient for sure, and a server that nobody has declared only probably.
	s.expectBeyondReach(s.erase("Patient/3@H1"), "other numbers", "labs")
	s.expectValues("labs", "1 2 3 4 6 7")

	s = openFHIRSite(t, "PER SOURCE")
	s.storeAsIs("https://a/Patient/1/_history/1", "https://b/Patient/1/_history/1")
	s.sql("INSERT INTO opt_outs VALUES ('H1', 'https://a/Patient/1')")
	s.as("ana").expectValues("labs", "2")
}

func TestFHIRLiftsNoWish(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.storeAsIs("Patient/1", "Patient/2/_history/1", "Patient/3", "Patient/9")
	s.sql("CREATE REFERENCE TABLE refusals (patient TEXT)", "INSERT INTO refusals VALUES ('https://a/Patient/4')",
		"CREATE ROW POLICY refused ON labs AS RESTRICTIVE USING (patient NOT IN (SELECT patient FROM refusals))",
		"INSERT INTO opt_outs VALUES ('H1', 'Patient/2'), ('H1', 'https://a/Patient/1')",
		"INSERT INTO opt_outs VALUES ('H1', 'Patient/5/_history/3')")
	s.erase("https://a/Patient/6/_history/2@H1")

	r := s.observe("", "https://a/Patient/1", "Patient/2/_history/2", "https://a/Patient/4", "Patient/4/_history/1",
		"Patient/5/_history/4", "Patient/6", "https://a/Patient/6/_history/3", "Patient/9")
	s.as("ana").expectValues("labs WHERE value > 4", "12")
	if r.Excluded != 2 {
		t.Errorf("%d lines were excluded", r.Excluded)
	}
}

func TestFHIRContainedPatientsThatAreStored(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.storeAsIs("#p", "#pat-1")
	s.observe("", containing("p", "", "A2"), containing("p", "", "A3"))
	_, err := s.tryObservations("", containing("pat-1", "", "A1"))
	s.expectCode(err, "contained-patient")

	s.sql("INSERT INTO opt_outs VALUES ('H1', '#pat-1')")
	_, err = s.tryObservations("fhir_contained=identifier", containing("pat-1", "", "A1"))
	s.expectCode(err, "contained-patient")
	s.observe("fhir_contained=id", containing("pat-1", "", "A1"))
	s.observe("", containing("pat-1", "", "A1"))
	s.expectPatients("#p,1 | #pat-1,3 | A2,1 | A3,1")

	s = openFHIRSite(t, "PER SOURCE")
	s.erase("#pat-1@H1")
	s.observe("", containing("pat-1", "", "A1"), containing("pat-2", "", "A2"))
	s.expectPatients("A2,1")
}

// withIdentifiers contains a patient. Each identifier is written as system:value, or system:value:use.
func withIdentifiers(identifiers ...string) string {
	var list []string
	for _, id := range identifiers {
		parts := append(strings.Split(id, ":"), "")
		list = append(list, fmt.Sprintf(`{"system":%q,"value":%q,"use":%q}`, parts[0], parts[1], parts[2]))
	}
	return `"subject":{"reference":"#p"},"contained":[{"resourceType":"Patient","id":"p","identifier":[` +
		strings.Join(list, ",") + `]}]`
}

func identifiedBy(system, value string) string {
	return fmt.Sprintf(`"subject":{"identifier":{"system":%q,"value":%q}}`, system, value)
}

func (s *fhirSite) expectQuestion(answer, options string, subjects ...string) {
	s.Helper()
	_, err := s.tryObservations(options, subjects...)
	if s.expectCode(err, "ambiguous-file"); !strings.Contains(fmt.Sprint(err), "\n  "+answer+" -> ") {
		s.Errorf("the question lacks %s: %v", answer, err)
	}
}

func TestFHIRSourceHasOneSystem(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	inEitherOrder := []string{withIdentifiers("mrn:A1", "ins:999"), withIdentifiers("ins:999", "mrn:A1")}
	s.expectQuestion("fhir_system=mrn", "", inEitherOrder...)
	s.expectQuestion("fhir_system=south", "", identifiedBy("north", "17"), identifiedBy("south", "17"))
	s.observe("fhir_system=mrn", append(inEitherOrder, identifiedBy("mrn", "A1"), identifiedBy("mrn", "888"))...)

	r := s.observe("", withIdentifiers("ins:888", "mrn:A2"), withIdentifiers("mrn:A0:old", "mrn:A3"),
		withIdentifiers("mrn:A5", "mrn:A4:usual"),
		identifiedBy("ins", "A1"), identifiedBy("", "A1"), withIdentifiers("mrn:A6:old"), withIdentifiers("mrn:A7", "mrn:A8"),
		`"subject":{"identifier":{"system":"mrn","value":"A1","period":{"end":"2019"}}}`)
	if r.Rejected != 5 {
		t.Errorf("%d lines were rejected", r.Rejected)
	}
	s.expectPatients("888,1 | A1,3 | A2,1 | A3,1 | A4,1")

	// The only system of a first file is recorded, for that source.
	s.observe("source=H2", identifiedBy("north", "17"))
	s.observe("source=H2", identifiedBy("south", "17"), withIdentifiers("south:5", "north:17"))
	s.expect("SELECT patient, COUNT(*) FROM labs WHERE _source = 'H2' GROUP BY patient", "17,2", "")
}

func TestFHIRPatientsKeepTheirEarlierNumbers(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	s.observe("", "901", "902", "903", "A4", "905") // as version 0.6 has stored their first identifiers
	s.sql("INSERT INTO opt_outs VALUES ('H1', '902')")
	s.erase("903@H1")

	r := s.observe("fhir_system=mrn", withIdentifiers("ins:901", "mrn:A1"), withIdentifiers("mrn:A1", "ins:901"),
		withIdentifiers("ins:902", "mrn:A2"), withIdentifiers("ins:903", "mrn:A3"), withIdentifiers("ins:904", "mrn:A4"),
		withIdentifiers("ins:906", "mrn:A6"))
	s.expectWarning(r, "another of their identifiers")
	s.expectPatients("901,3 | 902,2 | 905,1 | A4,2 | A6,1")

	doubtful := withIdentifiers("mrn:A5", "ins:905")
	s.expectQuestion("fhir_earlier=keep", "", doubtful)
	s.observe("fhir_earlier=keep", doubtful)
	s.observe("", doubtful)
	s.observe("fhir_earlier=ignore", doubtful)
	s.expectPatients("901,3 | 902,2 | 905,3 | A4,2 | A5,1 | A6,1")
}

func TestFHIRNewTableGetsTheChosenNumbers(t *testing.T) {
	s := openFHIRSite(t, "PER SOURCE")
	file := `{"resourceType":"Observation","id":"R1","code":{"text":"K"},"valueInteger":1,` +
		withIdentifiers("ins:999", "mrn:A1") + "}\n"
	_, err := s.upload("table=fresh&source=H1&period=2025-01&preset=fhir&fhir_system=mrn", file)
	s.must(err)
	_, err = s.upload("table=fresh&source=H1&period=2025-02&preset=fhir", strings.Replace(file, "R1", "R2", 1))
	s.must(err)
	s.expect("SELECT patient FROM fresh", "A1 | A1", "")
}
