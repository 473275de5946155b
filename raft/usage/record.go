package usage

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/storedjson"
)

const (
	// RecordKind is the kind of the catalog records that hold the ledger.
	RecordKind = catalog.UsageKind
	headPrefix = "head/"
	rowPrefix  = "day/"
)

// Key says to whom and to what some use is attributed.
type Key struct {
	Day      string `json:"day"`   // see DayOf
	Owner    string `json:"owner"` // see access.Principal.Owner
	User     string `json:"user"`
	Roles    string `json:"roles,omitempty"`
	Endpoint string `json:"endpoint,omitempty"`
	Withheld bool   `json:"withheld,omitempty"` // the user may not learn the bytes and hits
}

// Counts is an amount of use, or a change to one.
type Counts struct {
	Queries  int64 `json:"queries,omitempty"`
	Hits     int64 `json:"hits,omitempty"`     // queries that the result cache answered
	Refused  int64 `json:"refused,omitempty"`  // queries that a budget stopped
	Scanned  int64 `json:"scanned,omitempty"`  // bytes
	Reserved int64 `json:"reserved,omitempty"` // bytes, for statements that are running or whose node died
}

// Row is the use that one node has counted under a key.
type Row struct {
	Key
	Counts
}

// DayOf returns the date in UTC, as in 2025-03-01.
func DayOf(t time.Time) string { return t.UTC().Format(time.DateOnly) }

// Plus returns the sum.
func (c Counts) Plus(d Counts) Counts {
	return Counts{
		c.Queries + d.Queries, c.Hits + d.Hits, c.Refused + d.Refused, c.Scanned + d.Scanned,
		c.Reserved + d.Reserved,
	}
}

func ownerPrefix(owner string) string { return rowPrefix + url.PathEscape(owner) + "/" }

func (k Key) recordName(node string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %t", k.User, k.Roles, k.Endpoint, k.Withheld))
	return fmt.Sprintf("%s%s/%s/%x", ownerPrefix(k.Owner), k.Day, url.PathEscape(node), sum[:8])
}

// parseName returns the day and the node in the name of a row.
func parseName(name string) (day, node string, ok bool) {
	parts := strings.Split(name, "/")
	if len(parts) != 5 {
		return "", "", false
	}
	node, err := url.PathUnescape(parts[3])
	return parts[2], node, err == nil
}

// damagedUser is the Key.User of a row that cannot be read.
const damagedUser = "(damaged record)"

// decodeRow returns the zero Row for an absent record. A damaged one has only its day and damagedUser.
func decodeRow(name, body string) (r Row, _ error) {
	day, _, _ := parseName(name)
	if err := storedjson.Decode(body, &r, "the usage of %s", day); err != nil {
		return Row{Key: Key{Day: day, User: damagedUser}},
			errs.As(err).WithHint("ask an administrator to lift your budget until it renews")
	}
	return r, nil
}

func (r Row) encode() string {
	body, err := json.Marshal(r)
	if err != nil {
		panic("BUG: usage: " + err.Error())
	}
	return string(body)
}

func record(name, body string) catalog.Record {
	return catalog.Record{Kind: RecordKind, Name: name, Body: body}
}

// Commands returns how far counting has advanced the catalog index, beyond the commands of the audit log.
func Commands(snap *catalog.Snapshot) (n uint64) {
	for _, head := range snap.Records(RecordKind).Prefix(headPrefix) {
		n += commandsOf(head)
	}
	return n
}

func commandsOf(head string) uint64 {
	count, _, _ := strings.Cut(head, " ")
	n, _ := strconv.ParseUint(count, 10, 64) // 0 before the first
	return n
}
