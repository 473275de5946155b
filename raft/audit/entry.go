package audit

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// Outcomes. A Started entry is followed by another with the same ID, unless the node dies first.
const (
	Started = "started"
	OK      = "ok"
	Refused = "refused"
	Failed  = "failed"
)

// MaxListed is how many tables or deliveries an entry lists. A longer list ends in More.
const MaxListed = 32

// More marks a text or list that was cut short.
const More = "..."

// Entry is one line of the log. It has no error message, because those can quote data.
type Entry struct {
	Node string    `json:"node"`
	Seq  int64     `json:"seq"`
	Time time.Time `json:"time"`
	ID   string    `json:"id,omitempty"` // for a statement, the query ID

	User string `json:"user,omitempty"`
	Client
	Policy uint64 `json:"policy"` // version of the access policy

	Action     string   `json:"action"`
	Object     string   `json:"object,omitempty"`
	Tables     []string `json:"tables,omitempty"`
	Deliveries []string `json:"deliveries,omitempty"`
	Detail     string   `json:"detail,omitempty"`

	Reads  []Read `json:"reads,omitempty"`
	Source string `json:"source,omitempty"` // of the delivery that it concerns
	AsOf   string `json:"as_of,omitempty"`  // the earlier version that it read: a time or a catalog index
	Rule   Rule   `json:"rule,omitzero"`

	Outcome string `json:"outcome"`
	Code    string `json:"code,omitempty"` // of the error
	Rows    int64  `json:"rows,omitempty"`
	Bytes   int64  `json:"bytes,omitempty"`
	Count   int64  `json:"count,omitempty"` // how many events a summary stands for

	Latest time.Time `json:"latest,omitzero"` // the latest Time so far, if the clock has been set back since
	Prev   string    `json:"prev"`
	Hash   string    `json:"hash,omitempty"` // SHA-256 of the line up to the comma before this field
}

// Client says how and from where a user is connected.
type Client struct {
	Method     string `json:"method,omitempty"`
	Credential string `json:"credential,omitempty"` // ID of the token or session
	Address    string `json:"address,omitempty"`
	Protocol   string `json:"protocol,omitempty"`
	Program    string `json:"program,omitempty"` // as the client calls itself
}

type (
	clientKey   struct{}
	protocolKey struct{}
)

// WithProtocol returns a context for a connection that does not use HTTP.
func WithProtocol(ctx context.Context, protocol, program string) context.Context {
	return context.WithValue(ctx, protocolKey{}, Client{Protocol: protocol, Program: clipText(program, 64)})
}

// WithClient returns a context whose entries name the client.
func WithClient(ctx context.Context, c Client) context.Context {
	return context.WithValue(ctx, clientKey{}, c)
}

func (e *Entry) conclude(err error) {
	e.Outcome = Failed
	switch known := errs.As(err); {
	case err == nil:
		e.Outcome = OK
	case known != nil:
		e.Code = known.Code
		if known.Kind == errs.Denied || known.Kind == errs.Unauthed || known.Kind == errs.Busy ||
			known.Code == "storage-quota-exceeded" || access.IsConcealed(err) {
			e.Outcome = Refused
		}
	case errors.Is(err, context.Canceled):
		e.Code = "canceled"
	default:
		e.Code = "internal"
	}
}

// clip bounds the fields whose size a client controls.
func (e *Entry) clip() {
	e.User, e.Object, e.Detail = clipText(e.User, 256), clipText(e.Object, 512), clipText(e.Detail, 4096)
	e.Tables, e.Deliveries = clipList(e.Tables), clipList(e.Deliveries)
	e.Source, e.Reads = clipText(e.Source, 256), clipReads(e.Reads)
}

func clipText(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + More
}

func clipList(list []string) (out []string) {
	for i, s := range list {
		if i == MaxListed {
			return append(out, More)
		}
		out = append(out, clipText(s, 256))
	}
	return out
}

const hashField = `,"hash":"`

// encode returns the line of an entry that has no hash yet.
func (e *Entry) encode() (line, hash string) {
	body := strings.TrimSuffix(marshal(e), "}")
	hash = hashOf(body)
	return body + hashField + hash + "\"}\n", hash
}

// decode parses a line and reports whether it matches its hash.
func decode(line string) (e Entry, intact bool) {
	at := strings.LastIndex(line, hashField)
	if at < 0 || line[at:] != hashField+hashOf(line[:at])+"\"}\n" {
		return e, false
	}
	err := json.Unmarshal([]byte(line), &e)
	return e, err == nil
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

func marshal(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic("BUG: audit: " + err.Error())
	}
	return string(text)
}
