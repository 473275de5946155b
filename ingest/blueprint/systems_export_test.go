package blueprint_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"
)

// system is the layout in which a real system or standard exports results.
type system struct {
	name string

	// columns has a word HEADING=cell or HEADING=cell@role for each column. A cell is text with the placeholders of
	// knownResult.field. A role is one of blueprint.Roles, or "range" for both limits, "unit_id" for a unit's number,
	// "secret" for what must be left out, "si_" and a role for a converted copy, or "only:" and the code of a test.
	columns string

	timeFormat  string // time.DateTime if empty
	delimiter   rune   // a comma if zero
	numbersOnly bool   // it has no place for a sign or a word
	wide        bool   // a line for each patient, a column for each test
	unseen      bool   // the proposal is not tuned on it
}

type exportColumn struct{ heading, cell, role string }

func parseColumns(spec string) []exportColumn {
	var columns []exportColumn
	for word := range strings.FieldsSeq(spec) {
		heading, rest, _ := strings.Cut(word, "=")
		cell, role, _ := strings.Cut(rest, "@")
		columns = append(columns, exportColumn{heading, cell, role})
	}
	return columns
}

// systemFile is one file of a system.
type systemFile struct {
	system
	variant string
	fields  []exportColumn
	results []knownResult
}

// exports returns the system's file in each variant. The seed decides the language and the shuffled order.
func (s system) exports(seed int) []systemFile {
	results := slices.DeleteFunc(knownResults(), func(r knownResult) bool {
		return s.numbersOnly && r.value() != r.number || s.wide && !r.isFirstVisit
	})
	own := parseColumns(s.columns)

	decoys := parseColumns(`patient_name={person}@secret admission_date={admitted} test_panel={panel}
		export_date={exported} insurance_number=K{patient:480120000}@secret`)
	if s.wide {
		decoys = slices.DeleteFunc(decoys, func(c exportColumn) bool { return c.heading == "test_panel" })
	}
	empty := parseColumns("test_code= result= unit= patient_id= collection_date= remark=")

	return []systemFile{
		{s, "plain", own, results},
		{s, "decoys", surround(own, decoys), results},
		{s, "empty", surround(own, empty), results},
		{s, "translated", translate(own, seed%3), results},
		{s, "meaningless", obscure(own, seed), results},
	}
}

// surround puts three further columns in front and the rest behind, except for headings that the layout has.
func surround(own, further []exportColumn) []exportColumn {
	further = slices.DeleteFunc(further, func(c exportColumn) bool {
		return slices.ContainsFunc(own, func(o exportColumn) bool { return strings.EqualFold(o.heading, c.heading) })
	})
	return slices.Concat(further[:3], own, further[3:])
}

func obscure(own []exportColumn, seed int) []exportColumn {
	var columns []exportColumn
	for i, from := range rand.New(rand.NewPCG(uint64(seed), 3)).Perm(len(own)) {
		columns = append(columns, exportColumn{fmt.Sprintf("c%d", i+1), own[from].cell, own[from].role})
	}
	return columns
}

// translate names each column in German (0), French (1) or Spanish (2) after the first placeholder of its cell.
// Constant and empty columns keep their headings.
func translate(own []exportColumn, language int) []exportColumn {
	dictionary := map[string][3]string{
		"serial":       {"Befundnummer", "Numéro de ligne", "Número de registro"},
		"patient":      {"Patientennummer", "Numéro patient", "Número de paciente"},
		"patient_uuid": {"Patientenkennung", "Identifiant patient", "Identificador del paciente"},
		"visit":        {"Fallnummer", "Numéro de séjour", "Episodio"},
		"visit_uuid":   {"Fallkennung", "Identifiant du séjour", "Identificador del episodio"},
		"order":        {"Auftragsnummer", "Numéro de demande", "Número de petición"},
		"staff":        {"Einsender", "Prescripteur", "Médico solicitante"},
		"test":         {"Analytnummer", "Numéro analyse", "Número de prueba"},
		"code":         {"Analytkürzel", "Code analyse", "Código de prueba"},
		"name":         {"Bezeichnung", "Libellé analyse", "Nombre de la prueba"},
		"loinc":        {"LOINC-Code", "Code LOINC", "Código LOINC"},
		"panel":        {"Profil", "Bilan", "Perfil"},
		"panel_id":     {"Profilnummer", "Numéro du bilan", "Número de perfil"},
		"taken":        {"Entnahme", "Prélevé le", "Fecha de extracción"},
		"reported":     {"Freigabe", "Validé le", "Fecha de informe"},
		"ordered":      {"Angefordert am", "Prescrit le", "Fecha de solicitud"},
		"value":        {"Ergebnis", "Résultat", "Resultado"},
		"number":       {"Messwert", "Valeur numérique", "Valor numérico"},
		"plain":        {"Zahlenwert", "Résultat numérique", "Resultado numérico"},
		"word":         {"Textergebnis", "Résultat qualitatif", "Resultado cualitativo"},
		"kind":         {"Zusatz", "Qualificatif", "Modificador"},
		"flag":         {"Bewertung", "Interprétation", "Interpretación"},
		"unit":         {"Einheit", "Unité", "Unidades"},
		"unit_id":      {"Einheitennummer", "Numéro unité", "Código de unidad"},
		"low":          {"Untergrenze", "Borne inférieure", "Límite inferior"},
		"high":         {"Obergrenze", "Borne supérieure", "Límite superior"},
		"range":        {"Referenzbereich", "Valeurs de référence", "Rango de referencia"},
		"sex":          {"Geschlecht", "Sexe", "Sexo"},
		"age":          {"Alter", "Âge", "Edad"},
	}
	firstField := regexp.MustCompile(`\{(si:|upper:|lower:|comma:)?(\w+)`)

	columns := slices.Clone(own)
	uses := map[string]int{}
	for i, c := range columns {
		match := firstField.FindStringSubmatch(c.cell)
		if match == nil || strings.HasPrefix(c.role, "only:") || dictionary[match[2]][language] == "" {
			continue
		}
		heading := dictionary[match[2]][language]
		if match[1] == "si:" {
			heading += " SI"
		}
		if strings.Contains(c.cell, ":15:04") {
			heading = [3]string{"Uhrzeit", "Heure", "Hora"}[language] + " " + heading
		}
		uses[heading]++
		if uses[heading] > 1 {
			heading += fmt.Sprintf(" %d", uses[heading])
		}
		columns[i].heading = heading
	}
	return columns
}

// position returns the index of the first column with a role, or -1.
func (e systemFile) position(role string) int {
	return slices.IndexFunc(e.fields, func(c exportColumn) bool { return c.role == role })
}

func (e systemFile) cell(c exportColumn, r knownResult) string {
	var text strings.Builder
	for rest := c.cell; rest != ""; {
		literal, after, found := strings.Cut(rest, "{")
		text.WriteString(literal)
		if !found {
			break
		}
		placeholder, tail, _ := strings.Cut(after, "}")
		text.WriteString(r.field(placeholder, cmp.Or(e.timeFormat, time.DateTime)))
		rest = tail
	}
	return text.String()
}

func (e systemFile) file() string {
	lines := [][]string{nil}
	for _, c := range e.fields {
		lines[0] = append(lines[0], c.heading)
	}
	for i, r := range e.results {
		continuesLine := e.wide && i > 0 && e.results[i-1].visit == r.visit
		if !continuesLine {
			lines = append(lines, make([]string, len(e.fields)))
		}
		for j, c := range e.fields {
			if code, isTest := strings.CutPrefix(c.role, "only:"); !isTest || code == r.code {
				lines[len(lines)-1][j] = e.cell(c, r)
			}
		}
	}

	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = cmp.Or(e.delimiter, ',')
	_ = w.WriteAll(lines) // a Builder never fails
	return text.String()
}
