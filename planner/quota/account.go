package quota

import (
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/assaydb/assay/raft/access"
)

// Account charges one caller's work to every limit that applies. What is refused is not charged. It is safe for
// concurrent use. The zero value has no limits.
type Account struct {
	meter   *Meter
	budgets []budget
}

// budget is the limits and usage of one user or network.
type budget struct {
	subject string
	limits  access.Limits
	*usage
	ownRows *window // this Account's part of usage.rows
}

// charge applies spend to all budgets, unless check objects to one. It reports the limit that frees last.
func (a *Account) charge(check func(budget, time.Time) *Exceeded, spend func(budget, time.Time)) error {
	if len(a.budgets) == 0 {
		return nil
	}
	a.meter.mu.Lock()
	defer a.meter.mu.Unlock()

	now := a.meter.now()
	var worst *Exceeded
	for _, b := range a.budgets {
		if e := check(b, now); e != nil && (worst == nil || e.RetryAfter > worst.RetryAfter) {
			worst = e
		}
	}
	if worst != nil {
		return worst.refusal()
	}

	for _, b := range a.budgets {
		spend(b, now)
	}
	return nil
}

// Request charges one request. A second's worth may come at once.
func (a *Account) Request() error {
	check := func(b budget, now time.Time) *Exceeded {
		limit := b.limits.RequestsPerSecond
		if b.requests == nil || b.requests.Limit() != rate.Limit(limit) {
			b.requests = rate.NewLimiter(rate.Limit(limit), int(limit))
		}
		if limit > 0 && b.requests.TokensAt(now) < 1 {
			return &Exceeded{Limit: Requests, Value: limit, Subject: b.subject}
		}
		return nil
	}
	return a.charge(check, func(b budget, now time.Time) { b.requests.AllowN(now, 1) })
}

// LimitsOutput reports whether there is a limit on rows or bytes.
func (a *Account) LimitsOutput() bool {
	return slices.ContainsFunc(a.budgets, func(b budget) bool {
		return b.limits.BytesPerHour > 0 || b.limits.RowsPerHour > 0
	})
}

// RefundRows returns the rows charged to this Account, for a result that failed before any of it was sent.
func (a *Account) RefundRows() {
	for _, b := range a.budgets {
		a.meter.mu.Lock()
		if b.ownRows.ends.Equal(b.rows.ends) {
			b.rows.used -= b.ownRows.used
		}
		*b.ownRows = window{}
		a.meter.mu.Unlock()
	}
}

// Send charges bytes of a result before they are written.
func (a *Account) Send(n int64) error {
	return a.chargeHourly(Bytes, n, func(b budget) (*window, int64) { return &b.bytes, b.limits.BytesPerHour })
}

func (a *Account) chargeRows(n int) error {
	return a.chargeHourly(Rows, int64(n), func(b budget) (*window, int64) { return &b.rows, b.limits.RowsPerHour })
}

func (a *Account) chargeHourly(name string, n int64, of func(budget) (w *window, limit int64)) error {
	check := func(b budget, now time.Time) *Exceeded {
		w, limit := of(b)
		if w.used == 0 || !now.Before(w.ends) {
			*w = window{ends: now.Add(time.Hour)}
		}
		if limit > 0 && n > max(0, limit-w.used) {
			return &Exceeded{Limit: name, Value: limit, Subject: b.subject, RetryAfter: w.ends.Sub(now)}
		}
		return nil
	}
	return a.charge(check, func(b budget, _ time.Time) {
		w, limit := of(b)
		if limit == 0 {
			return
		}

		w.used += n
		if name == Rows {
			if !b.ownRows.ends.Equal(w.ends) {
				*b.ownRows = window{ends: w.ends}
			}
			b.ownRows.used += n
		}
	})
}
