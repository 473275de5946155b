package demo

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"
)

// The columns of a file.
const (
	colPatient = iota
	colSex
	colAge
	colSetting
	colCollected
	colTest
	colValue
	colUnit
	colLow
	colHigh
	colFlag
)

func header() []string {
	return []string{
		"patient_id", "sex", "age", "setting", "collected_at", "test", "value", "unit", "ref_low", "ref_high", "flag",
	}
}

// patientsPerHospital is small enough for patients to come back.
const patientsPerHospital = 1500

// patient is the same at each visit.
type patient struct {
	id        string
	birthYear int
	severity  [conditions]float64 // 0 without the condition, and 1 on average with it
	seed      uint64
}

func newPatient(h *Hospital, number int) patient {
	p := patient{id: fmt.Sprintf("%s-%05d", h.Code, 10000+number), seed: h.seed<<32 | uint64(number)}
	rng := rand.New(rand.NewPCG(p.seed, math.MaxUint64))
	age := 20 + int(70*math.Sqrt(rng.Float64()))
	p.birthYear = h.firstYear - age

	risk := h.caseMix * float64(age) / 65
	for c, prevalence := range [conditions]float64{
		diabetes: 0.12, kidneyDisease: 0.08, liverDisease: 0.03, anemia: 0.08, hypothyroidism: 0.04,
	} {
		p.severity[c] = drawSeverity(rng, prevalence*risk)
	}
	if rng.Float64() < 0.48 {
		p.severity[male] = 1
	}
	return p
}

func drawSeverity(rng *rand.Rand, probability float64) float64 {
	if rng.Float64() >= probability {
		return 0
	}
	return 0.4 + 0.6*(rng.Float64()+rng.Float64())
}

// result is a row whose value is not yet rounded and flagged.
type result struct {
	visit   []string // the cells before colTest
	patient *patient
	test    *analyte
	value   float64
}

// steadyingFactors returns for each test the factor, mostly 1, that keeps its median near the usual one. The files are
// far smaller than real ones, and among hundreds the median of five troponins would double by chance.
func steadyingFactors(drawn []result) map[*analyte]float64 {
	const lowest, highest = 0.85, 1.45 // times the median of a healthy woman
	values, factors := map[*analyte][]float64{}, map[*analyte]float64{}
	for _, r := range drawn {
		values[r.test] = append(values[r.test], r.value)
	}
	for a, all := range values {
		m := median(all)
		factors[a] = min(max(m, lowest*a.median), highest*a.median) / m
	}
	return factors
}

func median(values []float64) float64 {
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// results returns n rows of a hospital's month, in the order of collection.
func results(h *Hospital, month time.Time, n int) [][]string {
	rng := rand.New(rand.NewPCG(h.seed, uint64(month.Year()*12+int(month.Month()))))
	menu := h.menu(month)

	var drawn []result
	for len(drawn) < n {
		drawn = appendVisit(drawn, h, menu, month, rng)
	}
	factors, rows := steadyingFactors(drawn[:n]), make([][]string, n)
	for i, r := range drawn[:n] {
		rows[i] = slices.Concat(r.visit, r.test.report(r.patient, r.value*factors[r.test]))
	}
	slices.SortStableFunc(rows, func(a, b []string) int {
		return slices.Compare(a[colCollected:colTest], b[colCollected:colTest])
	})
	return rows
}

// appendVisit appends the results of one blood draw. The first has every test, so that none is new in a later month.
func appendVisit(rows []result, h *Hospital, menu []panel, month time.Time, rng *rand.Rand) []result {
	isFirst := len(rows) == 0
	p := newPatient(h, rng.IntN(patientsPerHospital))
	day := month.AddDate(0, 0, rng.IntN(month.AddDate(0, 1, -1).Day()))
	setting, minute, acuity := "outpatient", 7*60+rng.IntN(8*60), 0.2
	if draw := rng.Float64(); draw < 0.15 {
		setting, minute, acuity = "emergency", rng.IntN(24*60), 2.5
	} else if draw < 0.45 || day.Weekday() == time.Saturday || day.Weekday() == time.Sunday {
		setting, minute, acuity = "inpatient", 5*60+rng.IntN(4*60), 1.3
	}

	winter := 1 + 0.4*math.Cos(2*math.Pi*float64(month.Month()-time.January)/12)
	p.severity[infection] = drawSeverity(rng, 0.08*acuity*winter)
	p.severity[infarction] = drawSeverity(rng, 0.015*acuity)

	visit := []string{
		p.id, "F", strconv.Itoa(month.Year() - p.birthYear), setting,
		day.Add(time.Duration(minute) * time.Minute).Format(time.DateTime),
	}
	if p.severity[male] > 0 {
		visit[colSex] = "M"
	}

	// Each test has a set point per patient and a bias per laboratory, whichever tests are ordered.
	setPoints, biases := rand.New(rand.NewPCG(p.seed, 0)), rand.New(rand.NewPCG(h.seed, 0))
	for _, panel := range menu {
		share := panel.share
		if p.severity[panel.indication] > 0 {
			share *= 3
		}

		ordered := rng.Float64() < share || isFirst
		for i := range panel.analytes {
			a := &panel.analytes[i]
			deviation := 0.8*setPoints.NormFloat64() + 0.15*biases.NormFloat64()
			if ordered {
				rows = append(rows, result{visit, &p, a, a.valueOf(&p, deviation+0.6*rng.NormFloat64())})
			}
		}
	}
	return rows
}

// valueOf returns a patient's value. The deviation from the median counts standard deviations.
func (a analyte) valueOf(p *patient, deviation float64) float64 {
	value := a.median * math.Exp(a.spread*deviation)
	for c, severity := range p.severity {
		if severity > 0 && a.shifts[condition(c)] > 0 {
			value *= math.Pow(a.shifts[condition(c)], severity)
		}
	}
	return value
}

// report returns the cells from colTest on.
func (a analyte) report(p *patient, value float64) []string {
	value = a.round(value)

	reference := a.reference
	if p.severity[male] > 0 && a.maleReference.high > 0 {
		reference = a.maleReference
	}

	text := func(v float64) string { return strconv.FormatFloat(v, 'f', a.decimals, 64) }
	shown, low := text(value), ""
	if value < a.detectionLimit {
		shown = "<" + text(a.detectionLimit)
	}
	if reference.low > 0 {
		low = text(reference.low)
	}
	return []string{a.code, shown, a.unit, low, text(reference.high), a.flag(value, reference)}
}
