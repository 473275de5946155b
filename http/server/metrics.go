package server

import (
	"crypto/tls"
	"net/http"
	"runtime"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/timezone"
)

// metrics backs /metrics. It has its own registry so that several servers can run in one process.
type metrics struct {
	registry *prometheus.Registry
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	loads    *prometheus.CounterVec
	rows     *prometheus.CounterVec
	bytesIn  prometheus.Counter
	queries  *prometheus.CounterVec

	scannedRows, scannedBytes, cacheHits prometheus.Counter

	https atomic.Pointer[tls.Config] // nil without TLS
}

func newMetrics(version string, deps Dependencies) *metrics {
	m := &metrics{
		registry: prometheus.NewRegistry(),
		requests: counters("assay_http_requests_total", "Requests served, by route and status.",
			"method", "route", "status"),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "assay_http_request_seconds", Help: "Time from request headers to last response byte, by route.",
			Buckets: prometheus.ExponentialBuckets(0.001, 4, 10),
		}, []string{"route"}),
		loads: counters("assay_loads_total", "Completed loads, by outcome.", "outcome"),
		rows:  counters("assay_load_rows_total", "Rows accepted or rejected by loads.", "fate"),
		bytesIn: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "assay_load_bytes_total",
			Help: "Decoded bytes of accepted uploads.",
		}),
		queries: counters("assay_queries_total", "Completed statements, by outcome.", "outcome"),

		cacheHits: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "assay_query_cache_hits_total", Help: "Queries answered from the result cache.",
		}),
		scannedRows: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "assay_query_scanned_rows_total", Help: "Rows read by queries.",
		}),
		scannedBytes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "assay_query_scanned_bytes_total", Help: "Compressed bytes read by queries.",
		}),
	}
	m.registry.MustRegister(m.requests, m.seconds, m.loads, m.rows, m.bytesIn, m.queries,
		m.scannedRows, m.scannedBytes, m.cacheHits,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	m.loads.WithLabelValues("failed") // increase() misses the first failure of a series that starts at 1
	m.registerNodeGauges(deps)
	m.registry.MustRegister(statusCollector(deps.Cluster))
	m.registry.MustRegister(deliveryCollector(deps.Catalog), inboxCollector(deps.Inboxes))
	m.registerBuildInfo(version)
	m.registerAuditGauges(deps.Auth)
	m.registerCompactionCounters(deps.Node)
	m.registerScheduleMetrics(deps.Schedules)
	return m
}

func (m *metrics) registerNodeGauges(deps Dependencies) {
	m.gauge("assay_catalog_index", "Last catalog index applied on this node.",
		func() float64 { return float64(deps.Catalog.Snapshot().Index()) })
	m.gauge("assay_catalog_tables", "Tables in the catalog.",
		func() float64 { return float64(len(deps.Catalog.Snapshot().Tables())) })
	m.gauge("assay_memory_granted_bytes", "Memory granted to running queries.",
		func() float64 { return deps.Node.Memory("granted") })
	m.gauge("assay_memory_hot_bytes", "Memory used by cached pages and dictionaries.",
		func() float64 { return deps.Node.Memory("hot") })
	m.gauge("assay_memory_results_bytes", "Memory used by cached query results.",
		func() float64 { return deps.Node.Memory("results") })
	m.gauge("assay_memory_limit_bytes", "Soft memory limit of the node.",
		func() float64 { return deps.Node.Memory("limit") })
	m.gauge("assay_queries_running", "Statements running or queued.",
		func() float64 { return float64(len(deps.Engine.Running())) })
	m.gauge("assay_queries_waiting", "Queries that wait for one of the max-queries slots.",
		func() float64 { return float64(deps.Engine.Waiting()) })
	m.gauge("assay_https_certificate_expiry_timestamp_seconds", "When the certificate for clients expires; 0 if none.",
		m.httpsExpiry)
	m.gauge("assay_loads_running", "Uploads being converted.", func() float64 { return float64(deps.Loads.Running()) })
	m.gauge("assay_loads_waiting", "Loads that wait for their turn.",
		func() float64 { return float64(deps.Loads.Waiting()) })
}

func (m *metrics) registerBuildInfo(version string) {
	m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "assay_build_info", Help: "Always 1; the labels name this node's version.",
		ConstLabels: prometheus.Labels{
			"version": version, "go_version": runtime.Version(), "tzdata_version": timezone.Version(),
		},
	}, func() float64 { return 1 }))
}

func (m *metrics) registerAuditGauges(identities *auth.Service) {
	m.gauge("assay_audit_queued_entries", "Audit entries of this node that are not committed yet.", func() float64 {
		queued, _ := identities.AuditLog().Backlog()
		return float64(queued)
	})
	m.gauge("assay_audit_backlog_ratio",
		"How full the catalog is of this node's audit entries; at 1, users are refused.", func() float64 {
			_, fill := identities.AuditLog().Backlog()
			return fill
		})
}

// httpsExpiry returns when the certificate that clients see expires, in seconds since 1970, or 0.
func (m *metrics) httpsExpiry() float64 {
	c := m.https.Load()
	if c == nil || c.GetCertificate == nil {
		return 0
	}
	pair, err := c.GetCertificate(&tls.ClientHelloInfo{})
	if err != nil || pair == nil || pair.Leaf == nil {
		return 0
	}
	return float64(pair.Leaf.NotAfter.Unix())
}

func (m *metrics) registerCompactionCounters(node Node) {
	for _, c := range []struct{ key, name, help string }{
		{"jobs", "assay_compaction_jobs_total", "Compactions committed."},
		{"refused", "assay_compaction_refused_total", "Compactions discarded after a catalog conflict."},
		{"failed", "assay_compaction_failed_total", "Compactions that failed."},
		{"segments_in", "assay_compaction_input_segments_total", "Segments replaced by compaction."},
		{"segments_out", "assay_compaction_output_segments_total", "Segments written by compaction."},
		{"bytes_in", "assay_compaction_input_bytes_total", "Bytes read by compaction."},
		{"bytes_out", "assay_compaction_output_bytes_total", "Bytes written by compaction."},
		{"rows", "assay_compaction_rows_total", "Rows rewritten by compaction."},
		{"seconds", "assay_compaction_seconds_total", "Time spent compacting."},
	} {
		m.registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: c.name, Help: c.help},
			func() float64 { return node.Compacted(c.key) }))
	}
}

func counters(name, help string, labels ...string) *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
}

func (m *metrics) gauge(name, help string, value func() float64) {
	m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value))
}

func (m *metrics) handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{MaxRequestsInFlight: 4})
}

func (m *metrics) observeRequest(rt route, status int, elapsed time.Duration) {
	m.requests.WithLabelValues(rt.method, rt.path, strconv.Itoa(status)).Inc()
	m.seconds.WithLabelValues(rt.path).Observe(elapsed.Seconds())
}

func (m *metrics) observeLoad(r *ingest.Receipt, err error) {
	switch {
	case err != nil:
		m.loads.WithLabelValues("failed").Inc()
		return
	case r.Rehearsal:
		m.loads.WithLabelValues("rehearsed").Inc()
		return
	case r.Duplicate:
		m.loads.WithLabelValues("duplicate").Inc()
		return
	}

	m.loads.WithLabelValues("committed").Inc()
	m.rows.WithLabelValues("accepted").Add(float64(r.Accepted))
	m.rows.WithLabelValues("rejected").Add(float64(r.Rejected))
	m.bytesIn.Add(float64(r.BytesIn))
}

func (m *metrics) observeQuery(st planner.Stats, err error) {
	outcome := "ok"
	if err != nil {
		p := problem.From(err)
		outcome = p.Code
	}
	m.queries.WithLabelValues(outcome).Inc()
	if st.Cache == "hit" {
		m.cacheHits.Inc()
	}
	m.scannedRows.Add(float64(st.RowsScanned))
	m.scannedBytes.Add(float64(st.BytesScanned))
}
