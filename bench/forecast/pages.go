package forecast

import (
	"fmt"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/plural"
)

// loadsPerNode is the default of --max-loads.
const loadsPerNode = 4

// page is something that a user does with the recommended table.
type page struct {
	title, question string
	findsPatient    bool // the question finds no row, so the patient's own segments come on top
	inOneHospital   bool
	isHeadline      bool
}

func pages() []page {
	return []page{
		{title: pickerPage, question: pickerPage},
		{title: dashboardPage, question: dashboardPage, isHeadline: true},
		{title: rarePage, question: rarePage},
		{title: cohortPage, question: cohortPage, isHeadline: true},
		{title: "one patient, by number", question: absentPatient, findsPatient: true, isHeadline: true},
		{title: "the same in one hospital", question: absentPatient, findsPatient: true, inOneHospital: true},
		{title: "one patient, by pseudonym", question: absentPseudonym, findsPatient: true},
		{title: fullScan, question: fullScan, isHeadline: true},
	}
}

// platform is the deployment with the recommended table in the place of LabBench's.
type platform struct {
	cluster
	sample Dataset
}

func (r *Result) platform(storedTB float64) platform {
	c := cluster{r.Survey.Deployment, r.Model.Hardware, r.Model.Store, r.Measurement, r.Trial.probes()}
	c.deployment.TB = storedTB
	return platform{c, r.Trial.Sample}
}

func (p platform) segments() float64 {
	size := p.sample.Tables[recommendedTable]
	return p.deployment.TB * 1e12 / size.Bytes * size.Segments
}

// open forecasts a page that reads a share of the months.
func (p platform) open(g page, share float64, cond Conditions) Outcome {
	segments := p.segments() * share
	if g.inOneHospital {
		segments /= float64(p.deployment.Hospitals)
	}
	x := p.forecast(p.probes[g.question].scan(g.question, math.Ceil(segments)), cond)
	if g.findsPatient {
		own := p.forecast(p.probes[presentPatient].scan(presentPatient, math.Ceil(patientSegments*share)), cond)
		x.Seconds += own.Seconds
		x.Price += own.Price
		x.Requests += own.Requests
		x.Fetched += own.Fetched
	}
	return x
}

// loadMonth scales the sample's second month up. It prices all requests as writes.
func (p platform) loadMonth(cold bool) (x Outcome) {
	e, spent := p.deployment, p.sample.Month
	segments := p.segments() / float64(e.Months)
	times := segments / (p.sample.Tables[recommendedTable].Segments / recommendedMonths)
	c := chore{
		cpuSeconds: times * spent.CPUSeconds, storeBytes: times * spent.Bytes, writes: times * spent.Requests,
		pieces: float64(min(loadsPerNode*e.Nodes, e.Hospitals)),
	}
	if cold { // the amended month is read, and both months are read back before they leave the disks
		c = sumOf(c, chore{reads: 3 * 2 * segments, storeBytes: 3 * e.TB * 1e12 / float64(e.Months)})
	}
	x.Seconds, _, x.Price = c.cost(p.hardware, p.store, float64(e.Nodes))
	return x
}

func timeAndPrice(x Outcome) string {
	switch {
	case x.TooSmall:
		return "does not fit"
	case x.Price >= 10:
		return fmt.Sprintf("%s, $%.0f", duration(x.Seconds), x.Price)
	}
	return duration(x.Seconds) + ", " + dollars(x.Price)
}

func (r *Result) hasProbes() bool { return r.Trial != nil && len(r.Trial.Probes) > 0 }

const needsTrial = "This needs the costs of a trial; pass --s3server."

func (r *Result) headlineSection() section {
	e := r.Survey.Deployment
	s := section{name: "headline", notes: []string{needsTrial}, rows: [][]string{{
		"work", fmt.Sprintf("%g TB stored, on disk", e.TB), fmt.Sprintf("%g TB stored, in S3", e.TB),
		fmt.Sprintf("%g TB of CSV, on disk", e.TB), fmt.Sprintf("%g TB of CSV, in S3", e.TB),
		"time, measured / forecast", "requests, measured / forecast",
	}}}
	if !r.hasProbes() {
		return s
	}

	t, size := r.Trial, r.Trial.Sample.Tables[recommendedTable]
	compression := size.CSVBytes / size.Bytes
	stored, csv := r.platform(e.TB), r.platform(e.TB/compression)
	addRow := func(title string, forecast func(p platform, cold bool) Outcome, errors ...string) {
		row := []string{title}
		for _, p := range []platform{stored, csv} {
			row = append(row, timeAndPrice(forecast(p, false)), timeAndPrice(forecast(p, true)))
		}
		s.rows = append(s.rows, append(row, errors...))
	}
	for _, g := range slices.DeleteFunc(pages(), func(g page) bool { return !g.isHeadline }) {
		runs := runsWhere(t.Cold, func(c Comparison) bool { return c.Name == g.question })
		addRow(g.title, func(p platform, cold bool) Outcome { return p.open(g, 1, Conditions{Cold: cold}) },
			ratiosOf(runs, secondsOf).span(), ratiosOf(runs, requestsOf).span())
	}
	is, each := t.Checked.Month, t.Sample.Month
	addRow(loadWork, platform.loadMonth, number(is.CPUSeconds/each.CPUSeconds/checkedHospitals)+" (CPU)",
		number(is.Requests/each.Requests/checkedHospitals))

	s.notes = []string{fmt.Sprintf("On %s, over all %s, with empty caches. %g TB stored are %s TB of CSV, or %s "+
		"trillion rows in %s segments. %[3]g TB of CSV are stored in %[7]s TB.",
		plural.Count(e.Nodes, "node"), plural.Count(e.Months, "month"), e.TB, number(e.TB*compression),
		number(e.TB/size.Bytes*size.Rows), count(stored.segments()), number(csv.deployment.TB)), t.verdict()}
	return s
}

func (r *Result) pageSection() section {
	s := section{name: "pages", notes: []string{needsTrial}, rows: [][]string{{
		"work", "on disk", "one month", "in S3", "one month", "requests", "fetched", "limit",
		"without the store's rate",
	}}}
	if !r.hasProbes() {
		return s
	}

	e, cold := r.Survey.Deployment, Conditions{Cold: true}
	p, month := r.platform(e.TB), 1/float64(e.Months)
	unlimited := p
	unlimited.store.PerPrefix = math.Inf(1)
	for _, g := range pages() {
		x := p.open(g, 1, cold)
		s.rows = append(s.rows, []string{
			g.title, timeAndPrice(p.open(g, 1, Conditions{})), timeAndPrice(p.open(g, month, Conditions{})),
			timeAndPrice(x), timeAndPrice(p.open(g, month, cold)), count(x.Requests), decimalBytes(x.Fetched), x.Limit,
			duration(unlimited.open(g, 1, cold).Seconds),
		})
	}
	s.notes = []string{fmt.Sprintf("%g TB stored on %s.", e.TB, plural.Count(e.Nodes, "node"))}
	return s
}
