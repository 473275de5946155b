package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
)

// fingerprint identifies the rows of a file.
type fingerprint struct {
	Rows, Sum int64
	Xor       uint64
}

// file makes a CSV with text that needs quoting, and its fingerprint.
func file(seed, rows int) ([]byte, fingerprint) {
	b := []byte("source_id,value,note\n")
	want := fingerprint{Rows: int64(rows)}
	for i := range rows {
		v := int64(seed%977+1) * int64(i+1)
		id, note := fmt.Sprintf("%d-%d", seed, i), []string{"x", "größer, \"quoted\"", "two\nlines"}[i%3]
		want.Sum += v
		want.Xor ^= uint64(crc32.ChecksumIEEE(fmt.Appendf(nil, "%s|%d|%s", id, v, note)))
		b = fmt.Appendf(b, "%s,%d,\"%s\"\n", id, v, strings.ReplaceAll(note, `"`, `""`))
	}
	return b, want
}

const printQuery = `SELECT _source, _delivery, COUNT(*), SUM(value), BIT_XOR(CRC32(CONCAT(source_id, '|', value, ` +
	`'|', note))) FROM %s GROUP BY _source, _delivery`

// slotKey identifies a slot.
type slotKey struct{ table, source string }

// slotState is the ordered fingerprints of a slot's live deliveries, as a comparable string.
type slotState string

func showing(prints ...fingerprint) slotState {
	slices.SortFunc(prints, func(a, b fingerprint) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return slotState(fmt.Sprint(prints))
}

// operation is a request that changes a slot, with the resulting state.
type operation struct {
	at     slotKey
	values url.Values
	body   []byte
	then   slotState
}

// ledger models the allowed states of each slot: after its acknowledged operations, with or without the one in flight.
type ledger struct {
	mu      sync.Mutex
	sure    map[slotKey]slotState
	flying  map[slotKey]*operation
	acks    int
	again   int
	serial  int
	touched map[string]bool // tables to check next
	failing bool            // 5xx responses are expected because disks may fail
}

func newLedger() *ledger {
	return &ledger{sure: map[slotKey]slotState{}, flying: map[slotKey]*operation{}, touched: map[string]bool{}}
}

// acknowledged returns the number of acknowledged operations.
func (l *ledger) acknowledged() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.acks
}

func (l *ledger) next() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.serial++
	return l.serial
}

// briefReceipt has the fields that tests check.
type briefReceipt struct {
	DeliveryID string `json:"delivery_id"`
	Duplicate  bool   `json:"duplicate"`
	Accepted   int64  `json:"accepted"`
	SHA256     string `json:"sha256"`
}

// run sends an operation and reports whether it was acknowledged. Anything but success or a dropped connection is an
// error.
func (l *ledger) run(base string, op *operation) (r briefReceipt, ok bool, err error) {
	return l.runWithin(context.Background(), base, op)
}

// runWithin is run for servers that may hang.
func (l *ledger) runWithin(ctx context.Context, base string, op *operation) (r briefReceipt, ok bool, err error) {
	l.mu.Lock()
	l.flying[op.at], l.touched[op.at.table] = op, true
	l.mu.Unlock()
	status, text, cut := op.send(ctx, base)
	if cut || l.failing && (status >= http.StatusInternalServerError || status == http.StatusTooManyRequests) {
		return r, false, nil
	}
	if status/100 != 2 || json.Unmarshal(text, &r) != nil {
		return r, false, fmt.Errorf("%v %v: status %d: %s", op.at, op.values, status, text)
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.flying, op.at)
	l.sure[op.at] = op.then
	l.acks++
	return r, true, nil
}

func (op *operation) send(ctx context.Context, base string) (status int, text []byte, cut bool) {
	to := base + "/v1/tables/" + op.at.table + "/load?" + op.values.Encode()
	if id := op.values.Get("revert"); id != "" {
		to = base + "/v1/deliveries/" + id + "/revert"
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(op.body))
	if err != nil {
		return 0, nil, true
	}

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, nil, true
	}
	defer resp.Body.Close()
	text, err = io.ReadAll(resp.Body)
	return resp.StatusCode, text, err != nil
}

// resend retries half of the unacknowledged uploads, which must then have taken effect exactly once.
func (l *ledger) resend(t *testing.T, base string) {
	t.Helper()
	l.mu.Lock()
	var ops []*operation
	for _, op := range l.flying {
		if op.body != nil && len(ops) < (len(l.flying)+1)/2 {
			ops = append(ops, op)
		}
	}
	l.mu.Unlock()
	for _, op := range ops {
		if _, ok, err := l.run(base, op); err != nil || !ok {
			t.Errorf("sent again: %v", err)
		}
		l.again++
	}
}

// first loads one small file: the first acknowledgement after a restart.
func (l *ledger) first(t *testing.T, base string) {
	t.Helper()
	n := l.next()
	body, p := file(n, 3)
	source := fmt.Sprintf("first-%d", n)
	op := &operation{slotKey{"kills", source}, url.Values{"source": {source}, "period": {"p"}}, body, showing(p)}
	if _, ok, err := l.run(base, op); !ok {
		t.Errorf("the first load after a restart: %v", err)
	}
}

// check compares the slots with the model, then adopts the observed state. Unless all is set, it checks only the tables
// touched since the last call.
func (l *ledger) check(t *testing.T, base string, all bool) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()

	if all {
		for at := range l.sure {
			l.touched[at.table] = true
		}
	}

	existing := " " + strings.ReplaceAll(queryCSV(t, base, "SELECT table_name FROM information_schema.tables"),
		"\n", " ")
	got := map[slotKey]slotState{}
	for table := range l.touched {
		if strings.Contains(existing, " "+table+" ") {
			l.read(t, base, table, got)
		}
	}

	for at := range l.slotKeys() {
		op := l.flying[at]
		if got[at] != l.sure[at] && (op == nil || got[at] != op.then) {
			t.Errorf("slot %v shows %q, acknowledged is %q, in flight %+v", at, got[at], l.sure[at], op)
		}
		if got[at] == "" {
			delete(l.sure, at)
			continue
		}
		l.sure[at] = got[at]
	}

	for at := range got {
		if _, known := l.sure[at]; !known {
			t.Errorf("slot %v shows %q and was never sent", at, got[at])
		}
	}
	clear(l.flying)
	clear(l.touched)
}

// slotKeys returns the slots of the tables being checked.
func (l *ledger) slotKeys() map[slotKey]bool {
	out := map[slotKey]bool{}
	for at := range l.sure {
		out[at] = l.touched[at.table]
	}

	for at := range l.flying {
		out[at] = true
	}

	for at, look := range out {
		if !look {
			delete(out, at)
		}
	}
	return out
}

func (l *ledger) read(t *testing.T, base, table string, into map[slotKey]slotState) {
	t.Helper()
	prints := map[slotKey][]fingerprint{}
	for line := range strings.Lines(queryCSV(t, base, fmt.Sprintf(printQuery, table))) {
		cells := strings.Split(strings.TrimSpace(line), ",")
		var p fingerprint
		if _, err := fmt.Sscan(strings.Join(cells[2:], " "), &p.Rows, &p.Sum, &p.Xor); err != nil {
			continue // the header
		}
		at := slotKey{table, cells[0]}
		prints[at] = append(prints[at], p)
	}

	for at, list := range prints {
		into[at] = showing(list...)
	}
}
