package datagen

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"strings"
	"time"
)

// Laboratories is a year of results with the columns of a History, of any size. Each delivery is generated as it is
// read. Beside the common panels there is a long tail of rare ones, and each file amends a hundredth of the month
// before. Values have three significant digits.
type Laboratories struct {
	Results int64 // about so many in the year
	Seed    uint64
	Sources int // the number of hospitals; 0 derives it from Results

	yearly []int64 // the results of each hospital; nil if all are equal
}

// The standard codes of the commonest test, with 7% of the results, and of one with about 0.05%.
const (
	CommonTest = "CREA"
	RareTest   = "X120"
)

// TestUnit is the standard unit of CommonTest and RareTest.
const TestUnit = "mg/dL"

const (
	tailPanels, tailPanelTests = 96, 6
	unmappedPanels             = 2  // the rarest
	tailPercent                = 45 // of the samples have one of those panels
	resultsPerSample           = 8.6
	resultsPerPatient          = 37
	maxDeliveryResults         = 2_000_000
	amendEvery, optOutEvery    = 100, 100
)

// Hospitals returns their number, which grows once each delivers maxDeliveryResults a month.
func (l Laboratories) Hospitals() int {
	return cmp.Or(l.Sources, max(4, int((l.Results-1)/(HistoryMonths*maxDeliveryResults))+1))
}

// Year lists the deliveries in the order in which they arrive.
func (l Laboratories) Year() (all []Delivery) {
	for month := range HistoryMonths {
		for hospital := range l.Hospitals() {
			all = append(all, Delivery{Hospital: hospital, Month: month})
		}
	}
	return all
}

func (l Laboratories) yearlyResults(hospital int) float64 {
	if l.yearly != nil {
		return float64(l.yearly[hospital])
	}
	return float64(l.Results) / float64(l.Hospitals())
}

func (l Laboratories) patients(hospital int) uint64 {
	return uint64(l.yearlyResults(hospital))/resultsPerPatient + 2
}

// NewResults counts the rows of a delivery that are not amendments.
func (l Laboratories) NewResults(d Delivery) (n int64) {
	for s := range l.samples(d) {
		n += int64(len(s.tests))
	}
	return n
}

func tailAnalytes() (tests []analyte) {
	for n := range uint64(tailPanels * tailPanelTests) {
		low := 20 + mix(n)%2000
		tests = append(tests, analyte{fmt.Sprintf("X%03d", n), [2]string{"mg/dL", "mg/L"}, 100_000, low, 2 * low, 0})
	}
	return tests
}

// Mapping returns the mapping table as CSV.
func (Laboratories) Mapping() []byte {
	return appendMapping(analyteMapping(), tailAnalytes()[:(tailPanels-unmappedPanels)*tailPanelTests])
}

// OptOuts lists one patient in a hundred as CSV.
func (l Laboratories) OptOuts() []byte {
	text := []byte("source,patient\n")
	for hospital := range l.Hospitals() {
		for patient := uint64(1); patient < l.patients(hospital); patient += optOutEvery {
			text = fmt.Appendf(text, "%s,%s\n", Delivery{Hospital: hospital}.Source(), patientNumber(patient))
		}
	}
	return text
}

// Patient returns the number of a hospital's n-th patient. Every 53rd is chronically ill, and has many results.
// The first is not among the OptOuts.
func (Laboratories) Patient(n uint64) string { return patientNumber(n) }

// FirstResult returns the number of the first hospital's first result.
func (l Laboratories) FirstResult() string {
	for s := range l.samples(Delivery{}) {
		return strings.TrimSuffix(string(coded(nil, "R", s.firstResult, 9)), ",")
	}
	return ""
}

// WriteNewResults writes some deliveries as one file, without their amendments.
func (l Laboratories) WriteNewResults(w io.Writer, all ...Delivery) error {
	return l.write(w, false, all, func(d Delivery, s labSample) bool { return !s.taken.Before(d.Start()) })
}

// WriteDelivery writes the file that a hospital sends.
func (l Laboratories) WriteDelivery(w io.Writer, d Delivery) error {
	return l.write(w, false, []Delivery{d}, func(Delivery, labSample) bool { return true })
}

// WriteKeyed writes the rows of a delivery that count at the end of the year, with the columns of Delivery.KeyedPath.
func (l Laboratories) WriteKeyed(w io.Writer, d Delivery) error {
	return l.write(w, true, []Delivery{d}, func(d Delivery, s labSample) bool { return s.isLive(d, HistoryMonths) })
}

// WriteVisible writes the rows of some deliveries that an analyst sees at the end of the year, as WriteKeyed does.
func (l Laboratories) WriteVisible(w io.Writer, deliveries []Delivery) error {
	return l.write(w, true, deliveries, func(d Delivery, s labSample) bool {
		return s.isLive(d, HistoryMonths) && !s.hasOptedOut()
	})
}

// write writes the wanted samples of some deliveries as one file.
func (l Laboratories) write(w io.Writer, keyed bool, all []Delivery, wanted func(Delivery, labSample) bool) error {
	heading := "patient"
	if keyed {
		heading = "_source,_period,_subject"
	}
	out := bufio.NewWriterSize(w, 1<<20)
	if _, err := out.WriteString(heading + "," + resultHeader + "\n"); err != nil {
		return err
	}

	var lines []byte
	for _, d := range all {
		prefix := ""
		if keyed {
			prefix = fmt.Sprintf("%s,%s,%[1]s/", d.Source(), d.Period())
		}
		for s := range l.sent(d) {
			if !wanted(d, s) {
				continue
			}
			lines = s.appendLines(lines[:0], prefix, d)
			if _, err := out.Write(lines); err != nil {
				return err
			}
		}
	}
	return out.Flush()
}

// sent yields the samples in a delivery's file: the amended ones of the month before, and then its own.
func (l Laboratories) sent(d Delivery) iter.Seq[labSample] {
	return func(yield func(labSample) bool) {
		for month := max(d.Month-1, 0); month <= d.Month; month++ {
			for s := range l.samples(Delivery{d.Hospital, month, d.yearsEarlier}) {
				if (month == d.Month || s.isAmended(d.Hospital)) && !yield(s) {
					return
				}
			}
		}
	}
}

// labSample is all that an amendment leaves as it was.
type labSample struct {
	number, firstResult, patient uint64
	taken                        time.Time
	tests                        []analyte
	seed                         uint64
}

// isAmended begins to count at another sample in each hospital. Otherwise every file would amend its first sample,
// which in a tiny hospital is far more than a hundredth.
func (s labSample) isAmended(hospital int) bool { return (s.number+uint64(hospital))%amendEvery == 0 }

// isLive reports whether the sample's rows in a delivery still count once the hospital has sent so many months.
func (s labSample) isLive(in Delivery, months int) bool {
	isAmendment := s.taken.Before(in.Start())
	return isAmendment || !s.isAmended(in.Hospital) || in.Month == months-1
}

// hasOptedOut reports whether the sample's patient is among the OptOuts.
func (s labSample) hasOptedOut() bool { return s.patient%optOutEvery == 1 }

// samples yields the samples of a month in the order of time.
func (l Laboratories) samples(d Delivery) iter.Seq[labSample] {
	const seconds = 27 * 86_400
	count := uint64(l.yearlyResults(d.Hospital)/HistoryMonths/resultsPerSample) + 1
	return func(yield func(labSample) bool) {
		m := historyMonth{Delivery: d, sampler: sampler{rand.NewPCG(mix(l.Seed), mix(uint64(d.Hospital<<8|d.Month)))}}
		tail, start := tailAnalytes(), d.Start()
		results := 0
		for n := range count {
			s := labSample{
				number: m.serial(int(n)), firstResult: m.serial(results), patient: m.below(l.patients(d.Hospital)),
				taken: start.Add(time.Duration((n*seconds+m.below(seconds))/count) * time.Second),
				tests: m.panels(), seed: m.rng.Uint64(),
			}
			if m.percent(20) { // the chronically ill come back
				s.patient -= s.patient % 53
			}
			if m.percent(tailPercent) {
				s.tests = append(s.tests, tail[m.skewed(tailPanels)*tailPanelTests:][:tailPanelTests]...)
			}
			results += len(s.tests)
			if !yield(s) {
				return
			}
		}
	}
}

// appendLines draws other values in each delivery that has the sample.
func (s labSample) appendLines(dst []byte, prefix string, in Delivery) []byte {
	values := sampler{rand.NewPCG(s.seed, uint64(in.Month))}
	person := mix(s.patient<<16 | uint64(in.Hospital))
	reported := s.taken.Add(time.Duration(900+values.skewed(20_000)) * time.Second)

	patient := word([]byte(prefix), patientNumber(s.patient))
	common := appendSexAndBirth(coded(nil, "S", s.number, 9), person)
	common = word(word(common, s.taken.Format(time.DateTime)), reported.Format(time.DateTime))
	for k, test := range s.tests {
		dst = coded(append(dst, patient...), "R", s.firstResult+uint64(k), 9)
		dst = test.appendResult(append(dst, common...), values, person, in.Hospital%2, threeDigits)
		dst[len(dst)-1] = '\n'
	}
	return dst
}
