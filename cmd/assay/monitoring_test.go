package main

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/node/certs"
	"github.com/assaydb/assay/storage/object/objecttest"
)

// matchesInFile returns the first group of every match in a file of the repository. There must be one.
func matchesInFile(t *testing.T, pattern, file string) (groups []string) {
	t.Helper()
	text, err := os.ReadFile("../../" + file)
	noError(t, err)
	for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
		groups = append(groups, string(match[1]))
	}
	if len(groups) == 0 {
		t.Fatalf("nothing in %s matches %s", file, pattern)
	}
	return groups
}

const alertRules = "deploy/monitoring/alerts.yml"

// Every metric that the rules, the dashboard and their page name is one that a node serves.
func TestMonitoringNamesRealMetrics(t *testing.T) {
	t.Parallel()
	n := start(t, filepath.Join(t.TempDir(), "data"))
	put(t, n.url, "t", "s", "p", []byte("a\n1\n"))
	queryCSV(t, n.url, "SELECT COUNT(*) FROM t")
	_, text := get(t, n.url+"/metrics")

	for _, file := range []string{alertRules, "deploy/monitoring/dashboard.json", "docs/monitoring.md"} {
		for _, name := range matchesInFile(t, `\b((?:assay|process|go)_\w+)`, file) {
			if !strings.Contains(text, "\n"+name+" ") && !strings.Contains(text, "\n"+name+"{") {
				t.Errorf("%s names %s, which no node serves", file, name)
			}
		}
	}
}

func TestMonitoringExplainsEveryAlert(t *testing.T) {
	alerts := matchesInFile(t, `- alert: (\w+)`, alertRules)
	if sections := matchesInFile(t, `(?m)^### (Assay\w+)$`, "docs/monitoring.md"); !slices.Equal(alerts, sections) {
		t.Errorf("the alerts are %v, but docs/monitoring.md explains %v", alerts, sections)
	}

	links := matchesInFile(t, `runbook_url: https://\S+/docs/monitoring.md#(\w+)`, alertRules)
	if !slices.EqualFunc(alerts, links, func(alert, link string) bool { return strings.ToLower(alert) == link }) {
		t.Errorf("the alerts are %v, but they link to %v", alerts, links)
	}
	tested := matchesInFile(t, `- alertname: (\w+)`, "deploy/monitoring/alerts_test.yml")
	if !slices.Equal(alerts, slices.Compact(tested)) {
		t.Errorf("the alerts are %v, but alerts_test.yml fires %v", alerts, tested)
	}
}

// awaitMetrics waits until each series has its value.
func awaitMetrics(t *testing.T, base string, want map[string]float64) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, text := get(t, base+"/metrics")
		var wrong []string
		for series, value := range want {
			_, rest, _ := strings.Cut(text, "\n"+series+" ")
			number, _, _ := strings.Cut(rest, "\n")
			if got, err := strconv.ParseFloat(number, 64); err != nil || got != value {
				wrong = append(wrong, fmt.Sprintf("%s is %q, want %v", series, number, value))
			}
		}

		if len(wrong) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(strings.Join(wrong, "\n"))
		}
	}
}

func TestMonitoringCountsDeliveries(t *testing.T) {
	t.Parallel()
	n := start(t, filepath.Join(t.TempDir(), "data"), "--min-free-disk", "1000TiB")
	put(t, n.url, "labs", "H1", "2025-01", []byte("a\n"+strings.Repeat("1\n", 1000)))
	awaitMetrics(t, n.url, map[string]float64{
		"assay_slots_missing": 0, "assay_slots_late": 0, "assay_deliveries_held": 0,
		"assay_ready": 1, "assay_disk_low": 1, `assay_nodes{role="all",state="up"}`: 1,
	})

	for path, body := range map[string]string{
		"expectations": `{"sources":["H1","H2"],"periods":{"from":"2025-01","to":"2025-03"},"due_day":10}`,
		"checks":       `{"rows_change":0.5}`,
	} {
		req, err := http.NewRequest(http.MethodPut, n.url+"/v1/tables/labs/"+path, strings.NewReader(body))
		noError(t, err)
		req.Header.Set("Content-Type", "application/json")
		if status, text := do(t, req); status != http.StatusOK {
			t.Fatalf("%s: status %d: %s", path, status, text)
		}
	}
	if status, text := put(t, n.url, "labs", "H1", "2025-02", []byte("a\n1\n")); status != http.StatusAccepted {
		t.Fatalf("the delivery is not held: status %d: %s", status, text)
	}
	awaitMetrics(t, n.url, map[string]float64{
		"assay_slots_missing": 4, "assay_slots_late": 2, "assay_deliveries_held": 1,
	})
}

func TestMonitoringSeesCertificates(t *testing.T) {
	t.Parallel()
	dir, admin := t.TempDir(), objecttest.FreeAddress(t)
	authority, _, err := certs.NewAuthority(dir)
	noError(t, err)
	noError(t, authority.Add([]certs.Node{{ID: "n1"}}))
	own := filepath.Join(dir, "n1")
	cert, key := filepath.Join(own, certs.CertFile), filepath.Join(own, certs.KeyFile)
	pair, err := tls.LoadX509KeyPair(cert, key)
	noError(t, err)

	start(t, filepath.Join(dir, "data"), "--certs", own, "--peer", "127.0.0.1:0", "--gossip", "127.0.0.1:0",
		"--tls-cert", cert, "--tls-key", key, "--admin", admin)
	awaitMetrics(t, "http://"+admin, map[string]float64{
		"assay_node_certificate_expiry_timestamp_seconds":  float64(pair.Leaf.NotAfter.Unix()),
		"assay_https_certificate_expiry_timestamp_seconds": float64(pair.Leaf.NotAfter.Unix()),
	})
}
