package main

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The parts of a result, which are also the columns of its model.
const (
	partID = iota
	partPatient
	partTime
	partTest
	partValue
	partUnit
	partLow
	partHigh
	partStatus
	partClock
	partSign
	partSurname
	partCount
)

// conventions has the headings of the parts. Assay knows no word of the last two.
var conventions = []string{
	"result_id,patient,taken,test,value,unit,ref_low,ref_high,status,taken_time,comparator,patient_last_name",
	"Result No,MRN,Collection Date,Test Code,Result,Units,Lower limit,Upper limit,Result Status,Collection Time,Operator,Surname",
	"ObservationID,PatientID,SpecimenDate,Analyte,NumericValue,UOM,LLN,ULN,ObsStatus,SpecimenTime,Qualifier,PtName",
	"RESULTID,PATID,DRAWDATE,TESTCD,RESULTVAL,RESULTUNIT,Normal from,Normal to,STATUS,DRAWTIME,MODIFIER,LASTNAME",
	"Befund-Nr,Pat.-Nr.,Entnahmedatum,Analyt,Messwert,Einheit,Untergrenze,Obergrenze,Befundstatus,Uhrzeit,Vorzeichen,Nachname",
	"N° résultat,IPP,Date de prélèvement,Analyse,Résultat,Unité,Borne inf.,Borne sup.,Statut,Heure,Signe,Nom de famille",
	"id_resultado,id_paciente,fecha_toma,prueba,valor,unidad,ref_min,ref_max,estado,hora_toma,signo,apellidos",
	"Uitslagnummer,Patiëntnummer,Afnamedatum,Bepaling,Uitslag,Eenheid,Ondergrens,Bovengrens,Status,Afnametijd,Teken,Achternaam",
	"Sorszám,Beteg,Mintavétel,Vizsgálat,Eredmény,Egység,Alsó,Felső,Állapot,Időpont,Előjel,Vezetéknév",
	"FA,FB,FC,FD,FE,FF,FG,FH,FI,FJ,FK,FL",
}

type analyte struct {
	code, unit string
	low, high  float64
	percent    int // of the samples that have it
}

var analytes = []analyte{
	{"NA", "mmol/L", 135, 145, 90},
	{"K", "mmol/L", 3.5, 5.1, 90},
	{"GLU", "mg/dL", 70, 100, 80},
	{"CREA", "mg/dL", 0.6, 1.2, 60},
	{"TSH", "mU/L", 0.4, 4, 10},
	{"FERR", "ug/L", 30, 400, 2},
	{"B12", "ng/L", 200, 900, 1},
}

// resultParts is a result as it is meant. Its time includes the time of day.
type resultParts [partCount]string

// exporter is a hospital with the conventions of its export.
type exporter struct {
	name     string
	headings []string
	order    []int // of its parts in a line

	point, missing, dayFormat, clockFormat string
	idFormat, patientFormat                string
	weekends, reversed                     bool
	results                                int // drawn so far
}

func drawExporter(r *rand.Rand, name string, headings []string) *exporter {
	e := &exporter{
		name: name, headings: strings.Split(oneOf(r, headings...), ","),
		point: oneOf(r, ".", ","), missing: oneOf(r, "", "NA", "NULL"),
		dayFormat: oneOf(r, time.DateOnly, "02.01.2006", "01/02/2006", "20060102"), clockFormat: " 15:04",
		idFormat: oneOf(r, "R%d", "%07d"), patientFormat: oneOf(r, "P%d", "%06d", "4000204%05d"),
		weekends: r.IntN(2) == 0,
	}
	if e.dayFormat == "20060102" {
		e.clockFormat = "1504"
	}
	e.order = slices.DeleteFunc(r.Perm(partCount), func(part int) bool { return part >= partClock && r.IntN(2) == 0 })
	return e
}

func (e *exporter) drawMonth(r *rand.Rand, month int) (results []resultParts) {
	for day := time.Date(2025, time.Month(month), 1, 0, 0, 0, 0, time.UTC); int(day.Month()) == month; day = day.AddDate(0, 0, 1) {
		if !e.weekends && day.Weekday()%6 == 0 {
			continue
		}
		for range r.IntN(7) {
			patient, taken := 100+r.IntN(90), day.Add(time.Duration(360+r.IntN(700))*time.Minute)
			for _, a := range analytes {
				if r.IntN(100) < a.percent {
					results = append(results, e.drawResult(r, a, patient, taken))
				}
			}
		}
	}
	return results
}

func (e *exporter) drawResult(r *rand.Rand, a analyte, patient int, taken time.Time) resultParts {
	e.results++
	value := a.low * math.Pow(a.high/a.low, 0.5+r.NormFloat64()/3)
	result := resultParts{
		partID: fmt.Sprintf(e.idFormat, e.results), partPatient: fmt.Sprintf(e.patientFormat, patient),
		partTime: taken.Format(time.RFC3339), partTest: a.code, partValue: fmt.Sprint(math.Round(100*value) / 100),
		partUnit: a.unit, partLow: fmt.Sprint(a.low), partHigh: fmt.Sprint(a.high), partStatus: "final",
		partSurname: fmt.Sprintf("Zz%c%cson", 'a'+patient%26, 'a'+patient/26),
	}
	switch r.IntN(40) {
	case 0:
		result[partSign] = "<"
	case 1:
		result[partLow] = ""
	case 2:
		result[partStatus] = "cancelled"
	}
	return result
}

func (e *exporter) write(results []resultParts) string {
	line := func(cells []string) string {
		var ordered []string
		for _, part := range e.order {
			ordered = append(ordered, cells[part])
		}
		return strings.Join(ordered, ";") + "\n"
	}
	var lines []string
	for _, cells := range results {
		taken, _ := time.Parse(time.RFC3339, cells[partTime])
		cells[partTime] = taken.Format(e.dayFormat)
		cells[partClock] = strings.TrimSpace(taken.Format(e.clockFormat))
		if !slices.Contains(e.order, partClock) {
			cells[partTime] += taken.Format(e.clockFormat)
		}
		for _, part := range []int{partValue, partLow, partHigh} {
			cells[part] = cmp.Or(strings.Replace(cells[part], ".", e.point, 1), e.missing)
		}
		if !slices.Contains(e.order, partSign) {
			cells[partValue] = cells[partSign] + cells[partValue]
		}
		lines = append(lines, line(cells[:]))
	}
	if e.reversed {
		slices.Reverse(lines)
	}
	return line(e.headings) + strings.Join(lines, "")
}

// plantedFaults change one result each, given its index. They are a spreadsheet's habits, and a laboratory's mistakes.
var plantedFaults = map[string]func(r *resultParts, i int){
	"patients lose zeros": func(r *resultParts, _ int) { r[partPatient] = strings.TrimLeft(r[partPatient], "0") },
	"keys lose zeros":     func(r *resultParts, _ int) { r[partID] = strings.TrimLeft(r[partID], "0") },
	"exponents": func(r *resultParts, _ int) {
		if x, _ := strconv.ParseFloat(r[partPatient], 64); x > 1e11 {
			r[partPatient] = fmt.Sprintf("%.5E", x)
		}
	},
	".0": func(r *resultParts, _ int) {
		if n, err := strconv.Atoi(r[partPatient]); err == nil {
			r[partPatient] = fmt.Sprint(n, ".0")
		}
	},
	"swapped limits":       func(r *resultParts, _ int) { r[partLow], r[partHigh] = r[partHigh], r[partLow] },
	"another unit":         inGlucose(partUnit, func(string) string { return "mmol/L" }),
	"another code":         inGlucose(partTest, strings.ToLower),
	"another factor":       inGlucose(partValue, func(cell string) string { return "10" + cell }),
	"no patient":           inOneResult(partPatient, "NULL"),
	"future":               inOneResult(partTime, "2095-01-20T08:00:00Z"),
	"placeholder":          inOneResult(partValue, "999999"),
	"unknown cancellation": inOneResult(partStatus, "annulé"),
	"shared key": func(r *resultParts, i int) {
		if i < 2 {
			r[partID] = "9999999"
		}
	},
	"ends early": func(r *resultParts, _ int) {
		if r[partTime][len("2025-01-"):] > "18" {
			*r = resultParts{}
		}
	},
}

func inGlucose(part int, change func(string) string) func(*resultParts, int) {
	return func(r *resultParts, _ int) {
		if r[partTest] == "GLU" {
			r[part] = change(r[part])
		}
	}
}

func inOneResult(part int, cell string) func(*resultParts, int) {
	return func(r *resultParts, i int) {
		if i == 7 {
			r[partStatus] = "final"
			r[part] = cell
		}
	}
}
