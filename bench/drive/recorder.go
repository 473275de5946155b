package drive

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/assaydb/assay/http/client"
)

// Histograms record microseconds, up to six hours, to three significant digits.
const (
	maxMicros = 6 * 3600 * 1_000_000
	digits    = 3
)

// sample is one completed request.
type sample struct {
	at       time.Duration // scheduled time, relative to the end of the warm-up
	latency  time.Duration // since the scheduled time
	service  time.Duration // since the request was sent
	response Response
	err      error
}

// stats accumulates the samples of one query or of a whole run.
type stats struct {
	latency, service *hdrhistogram.Histogram
	errors           int64
	rows, bytes      int64
}

func newStats() *stats {
	return &stats{latency: hdrhistogram.New(1, maxMicros, digits), service: hdrhistogram.New(1, maxMicros, digits)}
}

func (t *stats) add(s *sample) {
	recordDuration(t.latency, s.latency)
	if s.err != nil {
		t.errors++
		return
	}
	recordDuration(t.service, s.service)
	t.rows += s.response.Rows
	t.bytes += s.response.BytesScanned
}

func recordDuration(h *hdrhistogram.Histogram, d time.Duration) {
	_ = h.RecordValue(min(max(d.Microseconds(), 1), maxMicros)) // clamped, so it cannot fail
}

// recorder collects the samples of a run. It is safe for concurrent use.
type recorder struct {
	cfg *Config

	mu      sync.Mutex
	all     *stats
	queries []*stats
	nodes   map[int]int64
	seconds []Second
	errors  map[string]int64
}

func newRecorder(cfg *Config) *recorder {
	r := &recorder{cfg: cfg, all: newStats(), nodes: map[int]int64{}, errors: map[string]int64{}}
	for range cfg.Mix {
		r.queries = append(r.queries, newStats())
	}
	return r
}

func (r *recorder) add(query int, s sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all.add(&s)
	r.queries[query].add(&s)
	second := int(s.at / time.Second)
	for len(r.seconds) <= second {
		r.seconds = append(r.seconds, Second{})
	}

	at := &r.seconds[second]
	at.Due++
	at.SlowestMS = max(at.SlowestMS, ms(s.latency))
	if s.err != nil {
		at.Errors++
		r.errors[errorCode(s.err)]++
		return
	}
	r.nodes[s.response.Node]++
}

// errorCode returns the key under which err is counted.
func errorCode(err error) string {
	var p *client.Problem
	var u *client.Unreachable
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return "unanswered"
	case errors.As(err, &p) && p.Code != "":
		return p.Code
	case errors.As(err, &p):
		return p.Title
	case errors.As(err, &u):
		return "unreachable"
	}
	return err.Error()
}

func (r *recorder) result(from, now time.Time) *Result {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.cfg
	out := &Result{
		Format:    Format,
		Started:   from.UTC().Truncate(time.Second),
		Seconds:   c.Duration.Seconds(),
		Mix:       c.Name,
		Rate:      c.Rate,
		Clients:   c.Clients,
		Seed:      c.Seed,
		Cold:      c.Cold,
		Loop:      "closed",
		Hospitals: c.Hospitals,
		Months:    c.Months,
		Timeline:  r.seconds,
		Errors:    r.errors,
	}
	took := max(c.Duration, now.Sub(from)).Seconds() // includes waiting for late responses
	if c.Rate > 0 {
		out.Loop = "open"
	}

	out.Total = r.all.summarize("all", took)
	for i, q := range c.Mix {
		m := r.queries[i].summarize(q.Name, took)
		m.SQL = q.SQL
		out.Questions = append(out.Questions, m)
	}

	for node, n := range r.nodes {
		for len(out.Nodes) <= node {
			out.Nodes = append(out.Nodes, Node{})
		}
		out.Nodes[node].Answers = n
	}
	return out
}

func (t *stats) summarize(name string, seconds float64) Summary {
	m := Summary{
		Name: name, Requests: t.latency.TotalCount(), Errors: t.errors, Rows: t.rows, BytesScanned: t.bytes,
		Latency: quantiles(t.latency), Service: quantiles(t.service),
	}
	m.PerSecond = float64(m.Requests-m.Errors) / seconds
	m.BytesPerSecond = float64(m.BytesScanned) / seconds
	if text, err := t.latency.Encode(hdrhistogram.V2CompressedEncodingCookieBase); err == nil {
		m.Histogram = string(text)
	}
	return m
}

func quantiles(h *hdrhistogram.Histogram) Quantiles {
	at := func(p float64) float64 { return float64(h.ValueAtQuantile(p)) / 1000 }
	q := Quantiles{
		P50:  at(50),
		P90:  at(90),
		P99:  at(99),
		P999: at(99.9),
		Max:  float64(h.Max()) / 1000,
		Mean: h.Mean() / 1000,
	}
	if h.TotalCount() == 0 {
		return Quantiles{}
	}
	return q
}

// tailCurve returns points (n, ms) such that one request in n took longer than ms.
func (m *Summary) tailCurve() (points [][2]float64) {
	h, err := hdrhistogram.Decode([]byte(m.Histogram))
	if err != nil || h.TotalCount() == 0 {
		return nil
	}
	for _, b := range h.CumulativeDistribution() {
		if rest := 1 - b.Quantile/100; rest >= 1/float64(h.TotalCount())/2 {
			points = append(points, [2]float64{1 / rest, float64(b.ValueAt) / 1000})
		}
	}
	return slices.CompactFunc(points, func(a, b [2]float64) bool { return a[0] == b[0] })
}

func ms(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
