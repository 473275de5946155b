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
	// A ~ stands for a blank.
	columns string

	timeFormat  string // time.DateTime if empty
	delimiter   rune   // a comma if zero
	numbersOnly bool   // it has no place for a sign or a word
	wide        bool   // a line for each visit, or for each patient if it has no time; a column for each test
	menu        menu
}

type exportColumn struct{ heading, cell, role string }

func parseColumns(spec string) []exportColumn {
	var columns []exportColumn
	for word := range strings.FieldsSeq(spec) {
		heading, rest, _ := strings.Cut(strings.ReplaceAll(word, "~", " "), "=")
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
	months  int // how many files it sends
}

// results returns those that the file of a month holds.
func (e systemFile) results(month int) []knownResult {
	return slices.DeleteFunc(knownResults(e.menu, month), func(r knownResult) bool {
		isAbsent := e.position("only:"+r.code) < 0 || e.position("time") < 0 && !r.isFirstVisit
		return e.numbersOnly && r.value() != r.number || e.wide && isAbsent
	})
}

// exports returns the system's file in each variant. The seed decides the language and the shuffled order.
func (s system) exports(seed int) []systemFile {
	own := parseColumns(s.columns)

	decoys := parseColumns(`patient_name={person}@secret admission_date={admitted} test_panel={panel}
		export_date={exported} insurance_number=K{patient:480120000}@secret`)
	if s.wide {
		decoys = slices.DeleteFunc(decoys, func(c exportColumn) bool { return c.heading == "test_panel" })
	}
	empty := parseColumns("test_code= result= unit= patient_id= collection_date= remark=")

	return []systemFile{
		{system: s, variant: "plain", fields: own},
		{system: s, variant: "decoys", fields: surround(own, decoys)},
		{system: s, variant: "empty", fields: surround(own, empty)},
		{system: s, variant: "translated", fields: translate(own, seed%3)},
		{system: s, variant: "non-Latin", fields: translate(own, 3+seed%3)},
		{system: s, variant: "meaningless", fields: obscure(own, seed)},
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

// translate names each column in German (0), French, Spanish, Russian, Chinese or Greek (5) after the first placeholder of its cell.
// Constant and empty columns keep their headings.
func translate(own []exportColumn, language int) []exportColumn {
	dictionary := map[string][6]string{
		"serial":       {"Befundnummer", "Numéro de ligne", "Número de registro", "Номер строки", "记录号", "Αύξων αριθμός"},
		"patient":      {"Patientennummer", "Numéro patient", "Número de paciente", "Номер пациента", "患者编号", "Κωδικός ασθενούς"},
		"patient_uuid": {"Patientenkennung", "Identifiant patient", "Identificador del paciente", "Пациент", "病人ID", "Ασθενής"},
		"visit":        {"Fallnummer", "Numéro de séjour", "Episodio", "Номер случая", "就诊号", "Αριθμός επίσκεψης"},
		"visit_uuid":   {"Fallkennung", "Identifiant du séjour", "Identificador del episodio", "Случай", "就诊标识", "Επίσκεψη"},
		"order":        {"Auftragsnummer", "Numéro de demande", "Número de petición", "Номер заказа", "申请单号", "Αριθμός εντολής"},
		"staff":        {"Einsender", "Prescripteur", "Médico solicitante", "Врач", "送检医生", "Ιατρός"},
		"test":         {"Analytnummer", "Numéro analyse", "Número de prueba", "Номер теста", "项目编号", "Αριθμός εξέτασης"},
		"code":         {"Analytkürzel", "Code analyse", "Código de prueba", "Код теста", "项目代码", "Κωδικός εξέτασης"},
		"name":         {"Bezeichnung", "Libellé analyse", "Nombre de la prueba", "Наименование теста", "项目名称", "Περιγραφή"},
		"loinc":        {"LOINC-Code", "Code LOINC", "Código LOINC", "Код LOINC", "LOINC编码", "Κωδικός LOINC"},
		"panel":        {"Profil", "Bilan", "Perfil", "Профиль", "组合", "Ομάδα"},
		"panel_id":     {"Profilnummer", "Numéro du bilan", "Número de perfil", "Номер профиля", "组合编号", "Κωδικός ομάδας"},
		"taken":        {"Entnahme", "Prélevé le", "Fecha de extracción", "Дата взятия", "采样时间", "Ημερομηνία λήψης"},
		"reported":     {"Freigabe", "Validé le", "Fecha de informe", "Дата выдачи", "报告时间", "Ημερομηνία έγκρισης"},
		"ordered":      {"Angefordert am", "Prescrit le", "Fecha de solicitud", "Дата назначения", "申请时间", "Ημερομηνία εντολής"},
		"value":        {"Ergebnis", "Résultat", "Resultado", "Результат", "结果", "Αποτέλεσμα"},
		"number":       {"Messwert", "Valeur numérique", "Valor numérico", "Значение", "数值", "Τιμή"},
		"plain":        {"Zahlenwert", "Résultat numérique", "Resultado numérico", "Числовой результат", "定量结果", "Αριθμητική τιμή"},
		"word":         {"Textergebnis", "Résultat qualitatif", "Resultado cualitativo", "Текстовый результат", "定性结果", "Ποιοτικό αποτέλεσμα"},
		"kind":         {"Zusatz", "Qualificatif", "Modificador", "Признак", "标识", "Ένδειξη"},
		"flag":         {"Bewertung", "Interprétation", "Interpretación", "Отклонение", "异常提示", "Σήμανση"},
		"unit":         {"Einheit", "Unité", "Unidades", "Ед. изм.", "单位", "Μονάδες"},
		"unit_id":      {"Einheitennummer", "Numéro unité", "Código de unidad", "Код единицы", "单位代码", "Κωδικός μονάδας"},
		"low":          {"Untergrenze", "Borne inférieure", "Límite inferior", "Нижняя граница", "参考下限", "Κατώτερο όριο"},
		"high":         {"Obergrenze", "Borne supérieure", "Límite superior", "Верхняя граница", "参考上限", "Ανώτερο όριο"},
		"range":        {"Referenzbereich", "Valeurs de référence", "Rango de referencia", "Норма", "参考范围", "Τιμές αναφοράς"},
		"sex":          {"Geschlecht", "Sexe", "Sexo", "Пол", "性别", "Φύλο"},
		"sample":       {"Probennummer", "Numéro d'échantillon", "Número de muestra", "Номер образца", "标本号", "Αριθμός δείγματος"},
		"specimen":     {"Material", "Nature du prélèvement", "Tipo de muestra", "Биоматериал", "标本类型", "Υλικό"},
		"organism":     {"Erreger", "Germe", "Microorganismo", "Возбудитель", "细菌名称", "Μικροοργανισμός"},
		"age":          {"Alter", "Âge", "Edad", "Возраст", "年龄", "Ηλικία"},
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
			heading = []string{"Uhrzeit", "Heure", "Hora", "Время", "时刻", "Ώρα"}[language] + " " + heading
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

// lines returns the header and the records of a month.
func (e systemFile) lines(month int) [][]string {
	results := e.results(month)
	lines := [][]string{nil}
	for _, c := range e.fields {
		lines[0] = append(lines[0], c.heading)
	}
	for i, r := range results {
		continuesLine := e.wide && i > 0 && results[i-1].visit == r.visit && results[i-1].organism == r.organism
		if !continuesLine {
			lines = append(lines, make([]string, len(e.fields)))
		}
		for j, c := range e.fields {
			if code, isTest := strings.CutPrefix(c.role, "only:"); !isTest || code == r.code {
				lines[len(lines)-1][j] = e.cell(c, r)
			}
		}
	}
	return lines
}

func (e systemFile) file(month int) string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = cmp.Or(e.delimiter, ',')
	_ = w.WriteAll(e.lines(month)) // a Builder never fails
	return text.String()
}
