package advise

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// Column is a field of the file or a column of the table that found no counterpart by name.
type Column struct {
	Name     string
	Type     schema.Type
	Position int
}

// Match proposes a column for a field.
type Match struct {
	Field, Column Column
	ByName        bool // false if only type and position suggest it
}

// maxPairs bounds the work of ProposeMapping.
const maxPairs = 250_000

// ProposeMapping pairs fields with columns, best pairs first. With guess set, it also pairs those whose names have
// nothing in common, by type and position. The result is in field order.
//
//	Pat-Nr.  -> patient_id  both name the patient
//	Kreatinin -> creatinine  two edits apart
//	X3 (DATE) -> taken       a guess: the remaining date column
func ProposeMapping(fields, columns []Column, guess bool) (matches []Match) {
	if len(fields)*len(columns) > maxPairs {
		return nil
	}

	type candidate struct {
		Match
		score float64
	}
	var candidates []candidate
	fieldNames, columnNames := parseNames(fields), parseNames(columns)
	for i, f := range fields {
		for j, c := range columns {
			similar := fieldNames[i].similarity(columnNames[j])
			if fit := typeFit(f.Type, c.Type); similar > 0 || guess && fit > 0 {
				nearness := 1 / (1 + math.Abs(float64(f.Position-c.Position)))
				candidates = append(candidates, candidate{Match{f, c, similar > 0}, 10*similar + 2*fit + nearness})
			}
		}
	}

	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	usedFields, usedColumns := map[int]bool{}, map[int]bool{}
	for _, c := range candidates {
		if !usedFields[c.Field.Position] && !usedColumns[c.Column.Position] {
			usedFields[c.Field.Position], usedColumns[c.Column.Position] = true, true
			matches = append(matches, c.Match)
		}
	}
	slices.SortFunc(matches, func(a, b Match) int { return a.Field.Position - b.Field.Position })
	return matches
}

// typeFit rates from 0 to 1 how well a field's inferred type suits a column.
func typeFit(field, column schema.Type) float64 {
	switch {
	case field.Kind == column.Kind, field.IsInteger() && column.IsInteger():
		return 1
	case field.IsNumeric() && column.IsNumeric(), field.IsTemporal() && column.IsTemporal():
		return 0.8
	case field.IsText() || column.IsText():
		return 0.2
	}
	return 0
}

// name is a header reduced for comparison.
type name struct {
	letters  string // lowercase, without accents, punctuation or a unit in brackets
	concepts []int  // indexes into vocabulary
}

var (
	wordPattern = regexp.MustCompile(`\p{Lu}+\p{Ll}*|\p{Ll}+|\pL+|\d+`)
	unitPattern = regexp.MustCompile(`[(\[].*`)
	unaccent    = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "ß", "ss", "é", "e", "è", "e", "á", "a", "à",
		"a", "í", "i", "ó", "o", "ô", "o")
)

// vocabulary lists words that laboratory exports use for the same thing.
var vocabulary = []string{
	"patient pat pid patid patnr mrn subject person paciente paziente",
	"test analyte analyt analyse analysis parameter assay exam examen untersuchung prueba esame component",
	"value val result wert ergebnis resultat valeur valor valore risultato waarde uitslag",
	"unit units uom einheit unite unidad unita eenheid",
	"date datum day tag fecha data time zeit at taken collected drawn",
	"collected collection taken drawn sampled entnahme abnahme prelevement",
	"birth born dob geburt geb gebdat naissance nacimiento nascita",
	"sex gender geschlecht sexe sexo sesso geslacht",
	"age alter edad eta leeftijd",
	"hospital site facility clinic klinik krankenhaus haus hopital",
	"ward station department dept abteilung service",
	"sample specimen accession probe material echantillon muestra",
	"comment note remark kommentar bemerkung",
	"zip postcode postal plz",
	"id nr no number nummer num code",
}

func parseNames(columns []Column) []name {
	names := make([]name, len(columns))
	for i, c := range columns {
		words := wordPattern.FindAllString(unitPattern.ReplaceAllString(c.Name, ""), -1)
		for k, word := range words {
			words[k] = unaccent.Replace(strings.ToLower(word))
		}
		names[i].letters = strings.Join(words, "")

		for concept, terms := range vocabulary {
			mentions := func(term string) bool { // long terms also count inside compounds such as Messwert
				return slices.Contains(words, term) || len(term) >= 4 && strings.Contains(names[i].letters, term)
			}
			if slices.ContainsFunc(strings.Fields(terms), mentions) {
				names[i].concepts = append(names[i].concepts, concept)
			}
		}
	}
	return names
}

// similarity is 1 for names that differ only in punctuation, and 0 for unrelated ones.
func (n name) similarity(other name) (score float64) {
	a, b := n.letters, other.letters
	if a == "" || b == "" {
		return 0
	}
	if spelling := 1 - float64(editDistance(a, b))/float64(max(len(a), len(b))); spelling >= 0.7 {
		score = spelling
	}
	if min(len(a), len(b)) >= 3 && (strings.Contains(a, b) || strings.Contains(b, a)) {
		score = max(score, 0.6)
	}

	common := 0
	for _, concept := range n.concepts {
		if slices.Contains(other.concepts, concept) {
			common++
		}
	}
	if all := len(n.concepts) + len(other.concepts) - common; common > 0 && 2*common >= all {
		score = max(score, 0.4+0.5*float64(common)/float64(all))
	}
	return score
}

// editDistance is the Levenshtein distance in bytes.
func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}

	for i := range len(a) {
		diagonal := row[0]
		row[0]++
		for j := range len(b) {
			if a[i] != b[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
