package server

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

// gaugeSet is a collector of gauges that are measured together, once per scrape.
type gaugeSet struct {
	measure func() map[string]float64
	gauges  map[string]*prometheus.Desc // by key in the measurement
}

type gaugeSpec struct{ key, name, help string }

func newGaugeSet(measure func() map[string]float64, specs []gaugeSpec) gaugeSet {
	s := gaugeSet{measure, map[string]*prometheus.Desc{}}
	for _, spec := range specs {
		s.gauges[spec.key] = prometheus.NewDesc(spec.name, spec.help, nil, nil)
	}
	return s
}

// Describe implements prometheus.Collector.
func (s gaugeSet) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range s.gauges {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (s gaugeSet) Collect(out chan<- prometheus.Metric) {
	values := s.measure()
	for key, desc := range s.gauges {
		out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, values[key])
	}
}

func statusCollector(cluster Overview) gaugeSet {
	s := newGaugeSet(cluster.Gauges, []gaugeSpec{
		{"ready", "assay_ready", "1 if this node can serve requests, else 0."},
		{"level", "assay_format_level", "Format level of the cluster."},
		{"leader", "assay_raft_leader", "1 if this node is the Raft leader, else 0."},
		{"leaderless", "assay_raft_leaderless", "1 while this node knows of no leader, else 0."},
		{"raft", "assay_raft_behind_commands", "Raft log entries received but not yet applied."},
		{"diverged", "assay_catalog_diverged_nodes", "Nodes whose catalog differs from the leader's."},
		{"copies", "assay_copies_missing_files", "Files assigned to this node but not yet copied."},
		{"copies_bytes", "assay_copies_missing_bytes", "Size of the missing files."},
		{"extra_bytes", "assay_copies_extra_bytes", "Size of local files assigned to other nodes."},
		{"lost", "assay_deliveries_lost", "Deliveries with rows of which no intact copy is known."},
		{"mirror_commands", "assay_mirror_behind_commands", "Catalog changes not yet mirrored."},
		{"mirror_objects", "assay_mirror_behind_objects", "Pending mirror copies, moves and deletions."},
		{"mirror_bytes", "assay_mirror_behind_bytes", "Size of the pending objects."},
		{"mirror_seconds", "assay_mirror_behind_seconds", "Age of the oldest change that is not mirrored; 0 if none."},
		{"mirror_failing", "assay_mirror_failing", "1 while the mirror cannot be written, else 0."},
		{"mirror_damaged", "assay_mirror_damaged_segments", "Segments that are damaged and missing from the mirror."},
		{"mirror_listed", "assay_mirror_listed_timestamp_seconds", "When the mirror was last listed; 0 if not yet."},
		{"mirror_verified", "assay_mirror_verified_timestamp_seconds", "When it was last verified; 0 if never."},
		{"cold_bytes", "assay_cold_bytes", "Size of the cluster's segments that live in the mirror alone."},
		{"cache_bytes", "assay_cold_cache_bytes", "Ranges of cold segments on this node's disk."},
		{"backup_seconds", "assay_backup_age_seconds", "Age of the latest catalog backup; 0 if none."},
		{"disk_free", "assay_disk_free_bytes", "Free space on the data disk."},
		{"disk_size", "assay_disk_size_bytes", "Size of the data disk."},
		{"disk_low", "assay_disk_low", "1 if the data disk has less free space than min-free-disk, else 0."},
		{"disk_full", "assay_disk_full", "1 if only the disk's reserve is left, so that loads are refused, else 0."},
		{
			"certificate", "assay_node_certificate_expiry_timestamp_seconds",
			"When the certificate for other nodes expires; 0 if none.",
		},
	})

	for _, work := range loop.AllWork() {
		s.gauges["failing "+string(work)] = prometheus.NewDesc("assay_background_failing",
			"Background tasks of this node that are failing, also those that never succeeded.",
			nil, prometheus.Labels{"work": string(work)})
	}
	for _, role := range []string{catalog.RoleAll, catalog.RoleQuery} {
		for _, state := range []string{"up", "down", catalog.MemberDraining, catalog.MemberDrained} {
			s.gauges["nodes "+role+" "+state] = prometheus.NewDesc("assay_nodes",
				"Members of the cluster as this node sees them, by role and state.",
				nil, prometheus.Labels{"role": role, "state": state})
		}
	}
	return s
}

// deliveryCollector has no labels, because the right to read metrics does not reveal tables or sources.
func deliveryCollector(c Catalog) gaugeSet {
	// Counting walks every delivery. A count is reused for 100 times what it took, so scrapes cost at most 1% of a CPU.
	const reuse = 100
	var mu sync.Mutex
	var counts coverage.Counts
	var validUntil time.Time

	measure := func() map[string]float64 {
		mu.Lock()
		defer mu.Unlock()
		if now := time.Now(); !now.Before(validUntil) {
			counts = coverage.Count(c.Snapshot(), now)
			validUntil = now.Add(reuse * time.Since(now))
		}
		return map[string]float64{
			"held": float64(counts.Held), "missing": float64(counts.Missing), "late": float64(counts.Late),
		}
	}
	return newGaugeSet(measure, []gaugeSpec{
		{"held", "assay_deliveries_held", "Deliveries that await approval."},
		{"missing", "assay_slots_missing", "Expected deliveries that are overdue and have not arrived."},
		{"late", "assay_slots_late", "Expected deliveries that arrived after their deadline, or are held beyond it."},
	})
}

func inboxCollector(inboxes Inboxes) gaugeSet {
	measure := func() map[string]float64 {
		values := map[string]float64{}
		for _, v := range inboxes.List() {
			if !v.Local {
				continue
			}
			values["unmatched"] += float64(v.Unmatched)
			values["dead"] += float64(v.Dead)
			if v.Error != "" {
				values["failing"]++
			}
		}
		return values
	}
	return newGaugeSet(measure, []gaugeSpec{
		{"dead", "assay_inbox_dead_objects", "Files that this node's inboxes have given up on."},
		{"failing", "assay_inboxes_failing", "Inboxes of this node that fail to scan, or wait after a restore."},
		{"unmatched", "assay_inbox_unmatched_objects", "Files that miss the patterns of this node's inboxes."},
	})
}
