package admin

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
)

// Gauges measures this node for /metrics. It asks no other node, so a scrape does not wait for one that hangs. What is
// unknown is 0 or absent.
func (a *Admin) Gauges() map[string]float64 {
	r, view := a.Report(), a.cfg.Catalog.Snapshot()
	m, cold := cmp.Or(r.Mirror, &Mirror{}), cmp.Or(r.Cold, &Cold{})
	g := map[string]float64{
		"ready":           boolGauge(r.NotReady == ""),
		"level":           float64(view.Level()),
		"leader":          boolGauge(r.Leader == a.cfg.Node),
		"leaderless":      boolGauge(r.Leader == ""),
		"raft":            float64(r.LastLog - min(r.LastLog, r.Applied)),
		"diverged":        float64(len(a.cfg.Catalog.Status().Diverged)),
		"copies":          float64(r.Files.Missing.Files),
		"copies_bytes":    float64(r.Files.Missing.Bytes),
		"extra_bytes":     float64(r.Files.Surplus.Bytes),
		"lost":            float64(len(loss.Filter(r.Lost, loss.Unreadable))),
		"mirror_commands": float64(m.Log),
		"mirror_objects":  float64(m.Objects),
		"mirror_bytes":    float64(m.Bytes),
		"mirror_seconds":  m.Seconds,
		"mirror_failing":  boolGauge(m.Error != "" || m.Differs),
		"mirror_damaged":  float64(len(m.Damaged)),
		"cold_bytes":      float64(cold.Bytes),
		"cache_bytes":     float64(cold.Cached),
	}
	g["mirror_listed"], g["mirror_verified"] = timeGauge(m.ListedAt), timeGauge(m.VerifiedAt)
	if r.LastBackup != nil {
		g["backup_seconds"] = max(0, time.Since(*r.LastBackup).Seconds())
	}
	if r.Certificate != nil {
		g["certificate"] = float64(r.Certificate.Unix())
	}
	if d := r.Disk; d != nil {
		g["disk_free"], g["disk_size"] = float64(d.Free), float64(d.Total)
		g["disk_low"], g["disk_full"] = boolGauge(d.Low()), boolGauge(d.Full)
	}

	for _, f := range r.Failures {
		g["failing "+string(f.Work)]++
	}
	for _, member := range a.knownMembers(view) {
		state := cmp.Or(member.State, "up")
		if member.ID != a.cfg.Node && a.cfg.Alive != nil && !a.cfg.Alive(member.ID) {
			state = "down"
		}
		g["nodes "+cmp.Or(member.Role, catalog.RoleAll)+" "+state]++
	}
	return g
}

func boolGauge(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// timeGauge is 0 for the zero time.
func timeGauge(t time.Time) float64 { return float64(max(0, t.Unix())) }
