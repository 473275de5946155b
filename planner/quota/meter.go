// Package quota enforces the limits of users, roles and networks, for every protocol. A node has one [Meter], which
// gives each request its [Account]. Counts are per node and in memory. The package runs no goroutines.
//
// A role's limit applies to each member separately. A network's limit is shared by all callers from it. If ana calls
// from 10.1.2.3, and she, 10.1.0.0/16 and 10.0.0.0/8 have limits, all three must have room, and all three are charged.
package quota

import (
	"fmt"
	"hash/crc32"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/assaydb/assay/raft/access"
)

// anonymousShares bounds a network's counters for callers who are not signed in. They are counted apart, by a hash of
// their address, or anybody could use up the limit and lock the network's users out.
const anonymousShares = 1024

// Meter counts what a node's callers use. It is safe for concurrent use.
type Meter struct {
	now func() time.Time

	mu    sync.Mutex
	usage map[string]*usage // only of users and networks that have had limits, so its size is bounded
}

// usage is what one user or network has used.
type usage struct {
	requests    *rate.Limiter
	queries     int64
	rows, bytes window
}

// window counts for an hour from its first use.
type window struct {
	ends time.Time
	used int64
}

// NewMeter returns a Meter that reads the given clock.
func NewMeter(now func() time.Time) *Meter { return &Meter{now: now, usage: map[string]*usage{}} }

// Account returns the account of a caller at an address, under the limits that are set now.
func (m *Meter) Account(rights *access.Rights, from netip.Addr) *Account {
	a := &Account{meter: m}
	if limits := rights.Limits(); !limits.IsZero() {
		p := rights.Principal()
		a.budgets = append(a.budgets, budget{fmt.Sprintf("user %q", p.Name), limits, m.usageOf(p.Owner()), &window{}})
	}

	share := ""
	if !rights.Active() {
		share = fmt.Sprint(" anonymous ", crc32.ChecksumIEEE(from.Unmap().AsSlice())%anonymousShares)
	}
	for _, n := range rights.Policy().NetworkLimits() {
		if n.Network.Contains(from.Unmap().WithZone("")) {
			subject := "network " + n.Network.String()
			a.budgets = append(a.budgets, budget{subject, n.Limits, m.usageOf(subject + share), &window{}})
		}
	}
	return a
}

func (m *Meter) usageOf(key string) *usage {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.usage[key] == nil {
		m.usage[key] = &usage{}
	}
	return m.usage[key]
}
