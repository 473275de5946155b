package datagen

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

// The extent of a History. One more month is generated, to be loaded later.
const (
	HistoryHospitals = 8
	HistoryMonths    = 12
)

// History is a year of stays, with the results and the drugs of each, as hospitals deliver them: a file for each table
// and month, in the order of time. Hospitals use the same numbers for different patients, and every other one has its
// own codes and SI units.
type History struct {
	Results int64 // about so many in all
	Seed    uint64
}

// Delivery names the files of one hospital and month, which both count from 0.
type Delivery struct {
	Hospital, Month int

	yearsEarlier int // by which month 0 precedes January 2024
}

// Source returns the hospital's code.
func (d Delivery) Source() string { return fmt.Sprintf("H%04d", d.Hospital) }

// Period returns the month, such as 2024-01.
func (d Delivery) Period() string { return d.Start().Format("2006-01") }

// Start returns the beginning of the month.
func (d Delivery) Start() time.Time {
	return time.Date(2024-d.yearsEarlier, time.Month(1+d.Month), 1, 0, 0, 0, 0, time.UTC)
}

// Path returns the file that the hospital sends.
func (d Delivery) Path(dir, table string) string {
	return filepath.Join(dir, table, d.Source(), d.Period()+".csv")
}

// KeyedPath returns the same rows for engines without virtual columns: _source, _period and _subject take the place of
// the patient's number.
func (d Delivery) KeyedPath(dir, table string) string {
	return d.Path(filepath.Join(dir, "keyed"), table)
}

// Deliveries lists those of the months from first up to end.
func Deliveries(first, end int) (all []Delivery) {
	for month := first; month < end; month++ {
		for hospital := range HistoryHospitals {
			all = append(all, Delivery{Hospital: hospital, Month: month})
		}
	}
	return all
}

// resultsOf gives the first hospital eight times the results of the last.
func (h History) resultsOf(hospital int) uint64 {
	const shares = HistoryHospitals * (HistoryHospitals + 1) / 2
	return uint64(h.Results) * uint64(HistoryHospitals-hospital) / shares
}

func (h History) patientsOf(hospital int) uint64 { return h.resultsOf(hospital)/15 + 1 }

func patientNumber(patient uint64) string { return fmt.Sprintf("%08d", 4_000_000+7*patient) }

// WriteFiles writes all deliveries below dir, with labs_mapping.csv and opt_outs.csv.
func (h History) WriteFiles(ctx context.Context, dir string, workers int, _ Progress) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(workerCount(workers))
	g.Go(func() error { return writeBytes(filepath.Join(dir, "labs_mapping.csv"), analyteMapping()) })
	g.Go(func() error { return writeBytes(filepath.Join(dir, "opt_outs.csv"), h.optOuts()) })
	for _, d := range Deliveries(0, HistoryMonths+1) {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			m := h.drawMonth(d)
			return cmp.Or(
				m.write(dir, "stays", "stay,ward,diagnosis,admitted,discharged", m.stays),
				m.write(dir, "drugs", "drug,dose,given", m.drugs),
				m.write(dir, "labs", resultHeader, m.results()),
			)
		})
	}
	return g.Wait()
}

func writeBytes(name string, text []byte) error {
	return writeAtomically(name, func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	})
}

// optOuts lists one patient in a hundred.
func (h History) optOuts() []byte {
	text := []byte("source,patient\n")
	for _, d := range Deliveries(0, 1) {
		for patient := uint64(d.Hospital); patient < h.patientsOf(d.Hospital); patient += 100 {
			text = fmt.Appendf(text, "%s,%s\n", d.Source(), patientNumber(patient))
		}
	}
	return text
}

// encounter is a row of a delivery, or a sample that becomes several.
type encounter struct {
	patient uint64
	second  uint64    // of the month
	cells   []byte    // after the patient, each followed by a comma
	tests   []analyte // of a sample
}

func sortByTime(rows []encounter) {
	slices.SortStableFunc(rows, func(a, b encounter) int { return cmp.Compare(a.second, b.second) })
}

type historyMonth struct {
	Delivery
	sampler
	stays, drugs, samples []encounter
}

func (h History) drawMonth(d Delivery) *historyMonth {
	const hour, day = 3600, 86_400
	wards := strings.Fields("outpatient emergency medicine surgery cardiology oncology intensive geriatrics")
	drugs := strings.Fields(`paracetamol heparin furosemide insulin ramipril metformin vancomycin warfarin amiodarone
		gentamicin cisplatin lithium`)
	m := &historyMonth{Delivery: d, sampler: sampler{rand.NewPCG(mix(h.Seed), mix(uint64(d.Month<<8|d.Hospital)))}}

	for results := uint64(0); results <= h.resultsOf(d.Hospital)/HistoryMonths; {
		patient := m.below(h.patientsOf(d.Hospital))
		if m.percent(20) { // the chronically ill come back
			patient -= patient % 53
		}
		days := m.skewed(1 + m.below(14))
		admitted, length := m.below((27-days)*day), days*day+hour+m.below(10*hour)

		cells := m.pick(coded(nil, "V", m.serial(len(m.stays)), 9), wards)
		code := m.skewed(2600)
		cells = fmt.Appendf(cells, "%c%02d,", rune('A'+code%26), code/26)
		cells = m.time(m.time(cells, admitted), admitted+length)
		m.stays = append(m.stays, encounter{patient: patient, second: admitted, cells: cells})

		for range days + m.below(2) {
			given := admitted + m.below(length)
			cells := m.time(number(m.pick(nil, drugs), 5*(1+m.skewed(200))), given)
			m.drugs = append(m.drugs, encounter{patient: patient, second: given, cells: cells})
		}
		for range 1 + days {
			sample := encounter{patient: patient, second: admitted + m.below(length), tests: m.panels()}
			m.samples = append(m.samples, sample)
			results += uint64(len(sample.tests))
		}
	}
	return m
}

// serial numbers the stays, samples or results of a hospital through the year.
func (m *historyMonth) serial(n int) uint64 { return uint64(m.Month)*50_000_000 + uint64(n) }

func (m *historyMonth) time(dst []byte, second uint64) []byte {
	return append(m.Start().Add(time.Duration(second)*time.Second).AppendFormat(dst, time.DateTime), ',')
}

func (m *historyMonth) results() (rows []encounter) {
	sortByTime(m.samples)
	latest := map[uint64]uint64{}
	for n, s := range m.samples {
		// No two samples of a patient have one time, so that all engines agree on the nearest.
		s.second = max(s.second, latest[s.patient]+1)
		latest[s.patient] = s.second

		person := mix(s.patient<<8 | uint64(m.Hospital))
		common := m.time(appendSexAndBirth(coded(nil, "S", m.serial(n), 9), person), s.second)
		for _, test := range s.tests {
			cells := append(coded(nil, "R", m.serial(len(rows)), 9), common...)
			cells = m.time(cells, s.second+900+m.skewed(20_000))
			cells = test.appendResult(cells, m.sampler, person, m.Hospital%2, allDigits)
			rows = append(rows, encounter{patient: s.patient, second: s.second, cells: cells})
		}
	}
	return rows
}

func appendSexAndBirth(dst []byte, person uint64) []byte {
	born := time.Date(1930, 1, 1+int(person>>8%30_000), 0, 0, 0, 0, time.UTC)
	return word(word(dst, []string{"F", "M"}[person&1]), born.Format(time.DateOnly))
}

func (m *historyMonth) write(dir, table, header string, rows []encounter) error {
	sortByTime(rows)
	render := func(heading, prefix string) []byte {
		text := []byte(heading + "," + header + "\n")
		for _, row := range rows {
			text = append(word(append(text, prefix...), patientNumber(row.patient)), row.cells...)
			text[len(text)-1] = '\n'
		}
		return text
	}
	keyed := render("_source,_period,_subject", fmt.Sprintf("%s,%s,%[1]s/", m.Source(), m.Period()))
	return cmp.Or(writeBytes(m.Path(dir, table), render("patient", "")), writeBytes(m.KeyedPath(dir, table), keyed))
}
