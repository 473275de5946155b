package blueprint

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/meaning"
)

// Question asks which column has a role. The blueprint has the first choice, or else none.
type Question struct {
	Role    string   `json:"role"` // patient, a member of the measure, specimen, tests or layout
	Text    string   `json:"text"`
	Choices []string `json:"choices"` // headings, or layouts

	// Several says that any number of the choices may be the answer, with | between them. The blueprint has none.
	Several bool `json:"several,omitempty"`
}

// Roles has the roles that a person can choose, by their names in a blueprint.
func Roles() map[string]meaning.Role {
	return map[string]meaning.Role{
		"patient": meaning.Patient, "time": meaning.Time, "test": meaning.Test, "name": meaning.TestName,
		"value": meaning.Value, "unit": meaning.Unit, "ref_low": meaning.Low, "ref_high": meaning.High,
		"specimen": meaning.Specimen, "tests": meaning.Tests,
	}
}

func roleInWords(role meaning.Role) string {
	return map[meaning.Role]string{
		meaning.Patient: "the patient's number", meaning.Time: "the time of sampling", meaning.Test: "the test",
		meaning.Value: "the result", meaning.Unit: "the result's unit", meaning.Low: "the lower reference limit",
		meaning.High: "the upper reference limit", meaning.Specimen: "the specimen",
	}[role]
}

func (p *proposer) addQuestion(role meaning.Role, why string, choices []string) {
	if name := roleName(role); name != "" && len(choices) > 0 {
		text := fmt.Sprintf("Which column has %s? %s", roleInWords(role), why)
		p.Questions = append(p.Questions, Question{Role: name, Text: text, Choices: choices})
	}
}

func (p *proposer) askLayout() {
	choices := []string{WideLayout, LongLayout}
	if p.HasMeasure() {
		slices.Reverse(choices)
	}
	const text = "Is each column of results a test? Then a long table gets a row for each result. Otherwise a wide " +
		"one keeps the file's columns."
	p.Questions = append(p.Questions, Question{Role: "layout", Text: text, Choices: choices})
}

// askTests asks once about all columns of a wide file whose cells could be results, but also identify a person or be
// free text. As results, they would be open to every analyst.
func (p *proposer) askTests() {
	q := Question{Role: "tests", Text: "Which of these columns hold the results of a test?", Several: true}
	for _, c := range p.Columns {
		if c.NoTest == meaning.Unsure {
			q.Choices = append(q.Choices, c.Heading)
		}
	}
	if len(q.Choices) > 0 {
		p.Questions = append(p.Questions, q)
	}
}

// ask adds a question wherever two columns are close, or none fits. isWide says that a line may have several results.
func (p *proposer) ask(isWide bool) {
	const columnsOfAList = 4
	mayBeList := !p.HasMeasure() && p.roles.Heading(meaning.Time) == "" && len(p.fields) <= columnsOfAList
	if p.Patient == "" && !mayBeList {
		p.addQuestion(meaning.Patient, "No heading says so.", p.roles.Candidates(meaning.Patient))
	}
	for _, doubt := range p.roles.Doubts() {
		switch isProposed := p.hasRole(doubt.Choices[0]); {
		case doubt.Choices[0] == p.Specimen:
			p.addQuestion(doubt.Role, fmt.Sprintf("%s may: %s.", p.Specimen, doubt.Fault), doubt.Choices)
		case !isProposed:
		case doubt.Fault == "":
			p.addQuestion(doubt.Role, "These fit about equally well.", doubt.Choices)
		default:
			choices := doubt.Choices
			for _, other := range p.roles.Candidates(doubt.Role) {
				if other != choices[0] {
					choices = append(choices[:len(choices):len(choices)], other)
				}
			}
			p.addQuestion(doubt.Role, fmt.Sprintf("%s is doubtful: %s.", choices[0], doubt.Fault), choices)
		}
	}

	if p.HasMeasure() && p.roles.Heading(meaning.Time) == "" {
		var named []string
		for i, field := range p.fields {
			if meaning.NamesSamplingTime(field.Heading) && len(p.filledCells(i)) > 0 && !p.hasRole(field.Heading) {
				named = append(named, field.Heading)
			}
		}
		p.addQuestion(meaning.Time, "No column has dates that are known as such.", named)
	}

	// A list of patients has neither a test nor a value, and is asked about neither.
	hasTest, hasValue := p.roles.Heading(meaning.Test) != "", p.roles.Heading(meaning.Value) != ""
	const without = "Without one, the table gets no checks per test and no standard units."
	switch {
	case p.HasMeasure() || isWide || p.Patient == "" && p.roles.Heading(meaning.Time) == "":
	case hasValue && !hasTest:
		p.addQuestion(meaning.Test, without, p.roles.Candidates(meaning.Test))
	case hasTest, p.Patient != "" && p.roles.Heading(meaning.Time) != "":
		p.addQuestion(meaning.Value, without, p.roles.Candidates(meaning.Value))
	}
}
