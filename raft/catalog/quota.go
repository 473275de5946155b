package catalog

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// QuotaKind is the kind of the records that limit storage. Commands enforce them, so concurrent loads on different
// nodes cannot exceed a quota together. They need LevelFailClosed.
const QuotaKind = "quota"

// CodeOverQuota is the code of the error that refuses a write.
const CodeOverQuota = "storage-quota-exceeded"

// Quota names what a limit on storage applies to.
type Quota struct{ noun, name string }

// DatabaseQuota covers all tables of a database.
func DatabaseQuota(name string) Quota {
	return Quota{"database", cmp.Or(DatabaseKey(name), schema.DefaultDatabase)}
}

// SourceQuota covers the deliveries of a source, in each database by itself. The members of a study can load under any
// source's name, and must not use up that hospital's room.
func SourceQuota(name string) Quota { return Quota{"source", name} }

func (q Quota) key() string { return q.noun + "/" + q.name }

// Record returns the record that sets the limit, or removes it if that is 0.
func (q Quota) Record(maxBytes int64) Record {
	r := Record{Kind: QuotaKind, Name: q.key()}
	if maxBytes > 0 {
		r.Body = strconv.FormatInt(maxBytes, 10)
	}
	return r
}

// MaxBytes returns the limit of a quota, or 0 if there is none.
func (s *Snapshot) MaxBytes(q Quota) (n int64) {
	if body, ok := s.Records(QuotaKind).Get(q.key()); ok {
		n, _ = strconv.ParseInt(body, 10, 64)
	}
	return n
}

// LimitedSources lists the sources that have a quota.
func (s *Snapshot) LimitedSources() (names []string) {
	prefix := SourceQuota("").key()
	for key := range s.Records(QuotaKind).Prefix(prefix) {
		names = append(names, strings.TrimPrefix(key, prefix))
	}
	return names
}

// HasQuota reports whether anything limits what a source stores in a database.
func (s *Snapshot) HasQuota(database, source string) bool {
	return s.MaxBytes(DatabaseQuota(database)) > 0 || s.MaxBytes(SourceQuota(source)) > 0
}

// CheckQuotas fails if the quota of a database or of a source, which may be "", leaves no room for more bytes.
func (s *Snapshot) CheckQuotas(database, source string, bytes, now int64) error {
	if !s.HasQuota(database, source) {
		return nil
	}

	bySource, total := s.Usage(database, now), bytes
	for _, u := range bySource {
		total += u.Total()
	}
	whole, own := DatabaseQuota(database), SourceQuota(source)
	return cmp.Or(s.checkQuota(own, bySource[source].Total()+bytes), s.checkQuota(whole, total))
}

// checkQuota does not say how much is used, because not every sender may know that.
func (s *Snapshot) checkQuota(q Quota, needed int64) error {
	limit := s.MaxBytes(q)
	if limit == 0 || needed <= limit {
		return nil
	}
	e := errs.New(errs.Limit, CodeOverQuota, "%s %q would exceed its storage quota of %s; nothing was stored",
		q.noun, q.name, bytesize.Format(limit)).
		WithHint("see assay.quotas; replaced, reverted and dropped data counts until its retention ends, and an " +
			"administrator can raise MAX_STORAGE_BYTES")
	e.MySQL = 1114
	return e
}

func sizeOf(segments []schema.Segment, files []File) (n int64) {
	for i := range segments {
		n += segments[i].Bytes
	}
	for _, f := range files {
		n += f.Bytes
	}
	return n
}

func (c *CommitDelivery) checkQuotas(s *state, def *schema.Table) error {
	d := &c.Delivery
	emptiesSlot := c.Replace && d.BytesIn == 0 && d.Accepted == 0
	if emptiesSlot || d.KeepsDeletions() || def.IsAttached() {
		return nil
	}
	return s.head().CheckQuotas(def.Database, d.Source, sizeOf(c.Segments, d.Files), d.LoadedAt)
}

// checkQuota holds an UPDATE or a retype to the quota of its database, but not to those of the sources, whose doing it
// is not. DELETE always passes, and so does the repair of lost files, which is an update of no rows.
func (op *changeOp) checkQuota() error {
	c, bytes := &op.cmd.Change, int64(0)
	if c.Kind == "delete" || c.Kind == EraseKind || op.supersedes || c.Rows == 0 && !op.retype {
		return nil
	}
	for _, r := range op.cmd.Rewrites {
		bytes += sizeOf(r.Segments, r.Files)
	}
	return op.state.head().CheckQuotas(op.def.Database, "", bytes, c.At)
}
