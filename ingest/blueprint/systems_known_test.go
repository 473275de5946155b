package blueprint_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// analyte is a test of the known results. Its values are drawn between least and most.
type analyte struct {
	code, name, loinc, panel string
	unit, low, high          string
	least, most              float64
	places                   int
	detectionLimit           float64 // a smaller value is reported as "<" and this limit
	siUnit                   string  // empty if unit is the SI unit
	siFactor                 float64
}

func (a analyte) isQualitative() bool { return a.most == 0 }

// specimen is that of the analyte's panel.
func (a analyte) specimen() string {
	return cmp.Or(map[string]string{"Blood count": "Whole blood", "Urinalysis": "Urine", "Culture": "Urine"}[a.panel], "Serum")
}

// menu says which tests a laboratory reports.
type menu uint8

const (
	chemistry  menu = iota
	withUrine       // two tests in urine have the codes and names of those in serum
	withStrips      // with the tests whose headings are also words, and results that are words
	cultures
)

func (m menu) analytes() []analyte {
	switch m {
	case withUrine:
		return append(chemistry.analytes(),
			analyte{"K", "Potassium", "2828-2", "Urinalysis", "mmol/L", "25", "125", 18, 110, 1, 0, "", 0},
			analyte{"CREAT", "Creatinine", "2161-8", "Urinalysis", "mg/dL", "20", "320", 30, 260, 1, 0, "", 0})
	case withStrips:
		return append(chemistry.analytes(),
			analyte{"PT", "Prothrombin time", "5902-2", "Blood count", "s", "11", "13.5", 10, 19, 1, 0, "", 0},
			analyte{"NEUT#", "Neutrophils", "751-8", "Blood count", "10*9/L", "2", "7", 1, 9, 2, 0, "", 0},
			analyte{code: "KET", name: "Ketones", panel: "Urinalysis"})
	case cultures:
		return []analyte{
			{code: "AMP", name: "Ampicillin", panel: "Culture"},
			{code: "CIP", name: "Ciprofloxacin", panel: "Culture"},
			{code: "NIT", name: "Nitrofurantoin", panel: "Culture"},
			{code: "MEM", name: "Meropenem", panel: "Culture"},
		}
	}
	return []analyte{
		{"NA", "Sodium", "2951-2", "Metabolic panel", "mmol/L", "135", "145", 130, 149, 0, 0, "", 0},
		{"K", "Potassium", "2823-3", "Metabolic panel", "mmol/L", "3.5", "5.1", 3.1, 5.6, 1, 0, "", 0},
		{"CREAT", "Creatinine", "2160-0", "Metabolic panel", "mg/dL", "0.6", "1.2", 0.5, 1.9, 2, 0, "umol/L", 88.4},
		{"GLUC", "Glucose", "2345-7", "Metabolic panel", "mg/dL", "70", "99", 62, 160, 0, 0, "mmol/L", 0.0555},
		{"HGB", "Hemoglobin", "718-7", "Blood count", "g/dL", "12", "16", 9.5, 17, 1, 0, "g/L", 10},
		{"PLAT", "Platelets", "", "Blood count", "10*9/L", "150", "400", 110, 460, 0, 0, "", 0},
		{"CRP", "C-reactive protein", "1988-5", "Infection screen", "mg/L", "0", "5", -3, 9, 1, 0.5, "", 0},
		{code: "HBSAG", name: "Hepatitis B surface antigen", loinc: "5196-1", panel: "Infection screen"},
	}
}

// knownResult is one result as it truly is. Patients, visits and tests are counted from 0.
type knownResult struct {
	analyte
	serial, patient, visit, test int
	isFirstVisit                 bool
	taken, reported              time.Time
	sign, number, word, organism string
}

// knownResults returns about 200 results of 25 patients, in a month that is counted from March 2025.
func knownResults(m menu, month int) []knownResult {
	random := rand.New(rand.NewPCG(105, uint64(1+month)))
	var results []knownResult
	visit, days := 100*month, time.Date(2025, time.April+time.Month(month), 0, 0, 0, 0, 0, time.UTC).Day()
	for patient := range 25 {
		for nth := range 1 + patient%3 {
			day := 1 + (11*patient+10*nth+month)%days
			taken := time.Date(2025, time.March+time.Month(month), day, 6+random.IntN(11), random.IntN(60), 0, 0, time.UTC)
			isOrdered := map[string]bool{
				"Metabolic panel": visit%5 < 3, "Blood count": visit%2 == 0, "Infection screen": visit%5 >= 3,
				"Urinalysis": visit%3 == 0, "Culture": true,
			}
			organisms := []string{""}
			if m == cultures { // from the second month on, some cultures grow two
				organisms = []string{"Escherichia coli", "Klebsiella pneumoniae", "Proteus mirabilis", "Escherichia coli"}
				organisms = organisms[visit%3:][:1+min(month, 1)*(visit%7/6)]
			}
			for _, organism := range organisms {
				for test, a := range m.analytes() {
					if !isOrdered[a.panel] {
						continue
					}
					r := knownResult{
						analyte: a, serial: 1000*month + len(results), patient: patient, visit: visit, test: test,
						organism: organism, taken: taken, isFirstVisit: nth == 0,
						reported: taken.Add(time.Duration(40+random.IntN(900)) * time.Minute),
					}
					r.draw(random)
					results = append(results, r)
				}
			}
			visit++
		}
	}
	return results
}

func (r *knownResult) draw(random *rand.Rand) {
	if r.isQualitative() {
		words, isSpecial := map[string][]string{
			"Culture": {"S", "S", "S", "I", "R", "R"}, "Urinalysis": {"absent", "absent", "trace", "present"},
		}[r.panel]
		if !isSpecial {
			words = []string{"Negative", "Negative", "Positive"}
		}
		r.word = words[random.IntN(len(words))]
		return
	}

	value := r.least + random.Float64()*(r.most-r.least)
	r.sign = ""
	if value < r.detectionLimit {
		r.sign, value = "<", r.detectionLimit
	}
	r.number = strconv.FormatFloat(value, 'f', r.places, 64)
}

func (r knownResult) value() string { return r.sign + r.number + r.word }

// inSI returns the result with its value and limits converted.
func (r knownResult) inSI() knownResult {
	if r.siUnit == "" {
		return r
	}
	r.unit = r.siUnit
	for _, cell := range []*string{&r.number, &r.low, &r.high} {
		*cell = strconv.FormatFloat(numberIn(*cell)*r.siFactor, 'f', 2, 64)
	}
	return r
}

func numberIn(cell string) float64 {
	number, _ := strconv.ParseFloat(cell, 64)
	return number
}

// byKind chooses among the words for a plain number, a number after "<", and a qualitative result.
func (r knownResult) byKind(words []string) string {
	switch {
	case r.word != "":
		return words[2]
	case r.sign != "":
		return words[1]
	}
	return words[0]
}

// byFlag chooses among the words for a normal, a low and a high result.
func (r knownResult) byFlag(words []string) string {
	switch {
	case r.word != "":
	case numberIn(r.number) < numberIn(r.low):
		return words[1]
	case numberIn(r.number) > numberIn(r.high):
		return words[2]
	}
	return words[0]
}

// field returns the text for a placeholder such as {unit}, {patient:7000} or {flag:N,L,H}. The argument of a counter
// is its first number.
func (r knownResult) field(placeholder, timeFormat string) string {
	name, argument, _ := strings.Cut(placeholder, ":")
	words := strings.Split(argument, ",")
	counted := func(n int) string { return strconv.Itoa(int(numberIn(argument)) + n) }
	format := func(t time.Time) string {
		if argument != "" {
			return t.Format(argument)
		}
		return t.Format(timeFormat)
	}
	ifNumeric := func(text string) string { return r.byKind([]string{text, text, ""}) }
	admitted := time.Date(r.taken.Year(), r.taken.Month(), 1+r.patient%2, 0, 7*r.patient, 0, 0, time.UTC)

	switch name {
	case "serial":
		return counted(r.serial)
	case "patient":
		return counted(r.patient * 7919 % 9973)
	case "sample":
		return counted(r.visit*3 + len(r.specimen())%3)
	case "specimen": // the arguments stand for serum, blood and urine
		return words[slices.Index([]string{"Serum", "Whole blood", "Urine"}, r.specimen())]
	case "visit":
		return counted(r.visit * 37)
	case "order":
		return counted(r.visit*20 + len(r.panel))
	case "test":
		return counted(r.test * r.test * 13)
	case "line": // within the panel
		return strconv.Itoa([]int{1, 2, 3, 4, 1, 2, 1, 2}[r.test%8])
	case "word_id": // for Negative and Positive
		return map[string]string{"Negative": words[0], "Positive": words[len(words)-1]}[r.word]
	case "panel_id":
		return counted(len(r.panel))
	case "unit_id":
		return ifNumeric(counted(len(r.unit)*100 + int((r.unit + " ")[0])))
	case "staff":
		return counted(r.visit * 5 % 7)
	case "patient_uuid":
		return uuidOf(r.patient)
	case "visit_uuid":
		return uuidOf(1000 + r.visit)
	case "person":
		family := []string{"Miller", "Okafor", "Schmidt", "Garcia", "Nguyen", "Rossi", "Dubois"}
		given := []string{"Anna", "James", "Maria", "Peter", "Fatima"}
		return family[r.patient%7] + ", " + given[r.patient%5]
	case "sex":
		return []string{"F", "M"}[r.patient%2]
	case "age":
		return strconv.Itoa(24 + r.patient*17%60)
	case "taken":
		return format(r.taken)
	case "reported":
		return format(r.reported)
	case "ordered":
		return format(r.taken.Add(-time.Duration(20+r.visit*97%800) * time.Minute))
	case "admitted":
		return format(admitted)
	case "exported":
		return format(time.Date(r.taken.Year(), r.taken.Month()+1, 2, 3, 0, 0, 0, time.UTC))
	case "taken_offset":
		return strconv.Itoa(int(r.taken.Sub(admitted).Minutes()))
	case "reported_offset":
		return strconv.Itoa(int(r.reported.Sub(admitted).Minutes()))
	case "day":
		return strconv.Itoa(r.taken.Day())
	case "kind":
		return r.byKind(words)
	case "flag":
		return r.byFlag(words)
	case "plain": // the argument stands for any result that is not a plain number
		return r.byKind([]string{r.number, argument, argument})
	case "range":
		return ifNumeric(r.low + "-" + r.high)
	case "si":
		return r.inSI().field(argument, timeFormat)
	case "upper":
		return strings.ToUpper(r.field(argument, timeFormat))
	case "lower":
		return strings.ReplaceAll(strings.ToLower(r.field(argument, timeFormat)), " ", "_")
	case "comma":
		return strings.ReplaceAll(r.field(argument, timeFormat), ".", ",")
	}

	text, ok := map[string]string{
		"code": r.code, "name": r.name, "loinc": r.loinc, "panel": r.panel,
		"unit": r.unit, "low": r.low, "high": r.high,
		"value": r.value(), "number": r.number, "sign": r.sign, "word": r.word, "organism": r.organism,
	}[name]
	if !ok {
		panic("BUG: unknown placeholder " + placeholder)
	}
	return text
}

func uuidOf(seed int) string {
	random := rand.New(rand.NewPCG(uint64(seed), 2))
	hex := fmt.Sprintf("%016x%016x", random.Uint64(), random.Uint64())
	return strings.Join([]string{hex[:8], hex[8:12], hex[12:16], hex[16:20], hex[20:]}, "-")
}
