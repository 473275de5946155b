package admin

import (
	"cmp"
	"time"
)

// Lag returns the named lag metric of this node, or 0 if its value is unknown.
func (a *Admin) Lag(what string) float64 {
	r := a.Report()
	m := r.Mirror
	if m == nil {
		m = &Mirror{}
	}

	cold := cmp.Or(r.Cold, &Cold{})

	switch what {
	case "leader":
		return boolGauge(r.Leader == a.cfg.Node)
	case "leaderless":
		return boolGauge(r.Leader == "")
	case "raft":
		return float64(r.LastLog - min(r.LastLog, r.Applied))
	case "copies":
		return float64(r.Files.Missing.Files)
	case "copies_bytes":
		return float64(r.Files.Missing.Bytes)
	case "extra_bytes":
		return float64(r.Files.Surplus.Bytes)
	case "mirror_commands":
		return float64(m.Log)
	case "mirror_objects":
		return float64(m.Objects)
	case "mirror_bytes":
		return float64(m.Bytes)
	case "mirror_seconds":
		return m.Seconds
	case "cold_bytes":
		return float64(cold.Bytes)
	case "cache_bytes":
		return float64(cold.Cached)
	case "backup_seconds":
		if r.LastBackup == nil {
			return 0
		}
		return time.Since(*r.LastBackup).Seconds()
	}
	panic("BUG: unknown lag metric " + what)
}

func boolGauge(is bool) float64 {
	if is {
		return 1
	}
	return 0
}
