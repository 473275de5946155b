package ingest

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"slices"

	"github.com/assaydb/assay/ingest/advise"
	"github.com/assaydb/assay/ingest/check"
	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/meaning"
	"github.com/assaydb/assay/ingest/profile"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// A source without result numbers delivers to a table with a key all the same. Each row gets a random key,
// so the source's files behave as in a table without one. Only a row that its period has already, with the same cells,
// gets the key of that row, and so counts once. Every key that could be computed again does harm:
//
//   - A hash of the row, or of the file, lets a reader who sees the other cells try out patient numbers.
//   - A hash without the patient merges two patients who have the same result on one day.
//   - A line number names another patient once a corrected file has one more line. In a file that is sorted by patient,
//     it also reveals the order of their numbers.

// lossesWithoutKey is what a sender must know of generated keys.
const lossesWithoutKey = "a later line or file cannot amend or withdraw a result, and one that is sent again in " +
	"another period, or with other cells, counts twice"

// keyGenerator fills one column with keys such as 5e0c7a31-9b04d2c6e1f87a3350cd.
type keyGenerator struct {
	column int
	prefix string // of the whole file, so that the statistics of other deliveries rule its keys out

	cells      []int               // the ordinals of the other columns
	known      map[uint64][]string // the keys of the period's rows that the file has not repeated yet, by their cells
	knownCount int
	hasher     check.RowHasher
}

// maxKnownKeys bounds keyGenerator.known to about 30 MB. In a larger period, warnOfRepeats finds the other repeats.
const maxKnownKeys = 1 << 18

const (
	keyPrefixBytes = 4
	keyRandomBytes = 10 // two of a file's 100 million rows collide with a chance of 1 in 200 million
)

func newKeyGenerator(t *schema.Table, column int) *keyGenerator {
	g := &keyGenerator{
		column: column, prefix: hex.EncodeToString(randomBytes(keyPrefixBytes)) + "-", known: map[uint64][]string{},
	}
	for at := range t.Columns {
		if at != column {
			g.cells = append(g.cells, at)
		}
	}
	return g
}

// deliveriesToRecognize lists the deliveries whose keys the file's rows may take. A corrected line is not compared with
// its own file, in which two identical lines are two results.
func (c *conversion) deliveriesToRecognize(snap *catalog.Snapshot) []*catalog.Delivery {
	if _, offline := c.ld.loader.cfg.Store.(noStore); c.generated == nil || offline {
		return nil
	}
	amended := c.ld.amended
	return slices.DeleteFunc(c.liveInPeriod(snap), func(d *catalog.Delivery) bool {
		return amended != nil && (!d.Amends.IsZero() || d.LoadedAt <= amended.LoadedAt.UnixMicro())
	})
}

// recall reads the keys of a delivery, unless there are too many.
func (g *keyGenerator) recall(
	ctx context.Context, rows stored.Rows, snap *catalog.Snapshot, t *schema.Table, d *catalog.Delivery,
) error {
	if int64(g.knownCount)+d.Rows > maxKnownKeys {
		return nil
	}
	return rows.ReadCurrent(ctx, snap, t, d, append([]int{g.column}, g.cells...), func(b *batch.Batch) {
		for row, hash := range g.hasher.Hash(b, g.cells) {
			g.known[hash] = append(g.known[hash], string(b.Cols[g.column].Bytes(row)))
		}
		g.knownCount += b.Len
	})
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // documented never to fail
	return b
}

// fill replaces the column in a converted chunk, where it is NULL so far. g may be nil.
func (g *keyGenerator) fill(r *convert.Result) {
	if g == nil || r.Batch.Len == 0 {
		return
	}
	keys, key := batch.NewBuilder(schema.TypeVarchar, r.Batch.Len), []byte(g.prefix)
	random := randomBytes(r.Batch.Len * keyRandomBytes)
	var hashes []uint64
	if g.knownCount > 0 {
		hashes = g.hasher.Hash(r.Batch, g.cells)
	}
	for row := range r.Batch.Len {
		if hashes != nil && len(g.known[hashes[row]]) > 0 {
			known := g.known[hashes[row]]
			keys.Bytes([]byte(known[0]))
			g.known[hashes[row]] = known[1:]
			continue
		}
		key = hex.AppendEncode(key[:len(g.prefix)], random[row*keyRandomBytes:][:keyRandomBytes])
		keys.Bytes(key)
	}
	r.Batch.Cols[g.column] = keys.Finish()
	r.Hashes[g.column], r.Nulls[g.column] = segment.Hash(r.Batch.Cols[g.column])
}

// hasGeneratedKeys reports whether the file of a receipt had no key column.
func hasGeneratedKeys(r *Receipt) bool { return r.Mapping[profile.MissingKey] == profile.GenerateKeys }

// recognizesResults reports whether the file's rows take the place of their earlier versions.
func (c *conversion) recognizesResults() bool { return c.target.Table.HasKey() && c.generated == nil }

// resolveMissingKey sets c.generated if the file lacks a column of the key. Unless that is allowed, it refuses the
// file, all of whose rows would be rejected.
func (c *conversion) resolveMissingKey() error {
	ld, t := c.ld, c.target.Table
	missing := slices.DeleteFunc(t.KeyOrdinals(), func(at int) bool {
		_, filled := c.constants[at]
		return filled || c.target.Fields[at] >= 0
	})
	if len(missing) == 0 {
		return nil
	}
	for i, at := range missing {
		if i > 0 || !numbersResults(ld.snapshot(), t, at) {
			return errMissingKey(t, at, "")
		}
	}

	at := missing[0]
	isAllowed := cmp.Or(ld.req.Options.MissingKey, ld.memory.Record.Options[profile.MissingKey]) == profile.GenerateKeys
	switch {
	case ld.req.isRolling():
		return errMissingKey(t, at, "; rolling exports are merged by their keys, so a source without them must send "+
			"each period once, with exports=periodic and missing_key=generate")
	case t.Columns[at].Type != schema.TypeVarchar:
		retype := advise.Alteration{Column: t.Columns[at].Name, Type: schema.TypeVarchar}
		return errMissingKey(t, at, "; if the source has no such numbers, send the file with missing_key=generate "+
			"once a steward has run: "+retype.Command(t))
	case isAllowed:
		c.generated = newKeyGenerator(t, at)
		return nil
	case ld.amended != nil:
		return errMissingKey(t, at, "")
	case ld.memory.Previous != nil && !hasGeneratedKeys(ld.memory.Previous):
		// The column was probably forgotten. A command would be followed, and amendments would count twice.
		return errMissingKey(t, at, "; the source's last file had it, so export this one again with it, and use "+
			"missing_key=generate only if the source no longer has such numbers")
	}
	if ld.req.Source == "" || ld.req.Options.MissingKey != "" {
		return errMissingKey(t, at, "; if there are no such numbers, missing_key=generate gives each row its own")
	}
	c.generated = newKeyGenerator(t, at) // the source has never had such numbers
	return nil
}

// numbersResults reports whether a column of the key only tells results apart. Any other column, such as the patient,
// the test or the code in a list, has a meaning that a generated value would falsify.
func numbersResults(snap *catalog.Snapshot, t *schema.Table, at int) bool {
	c := t.Columns[at]
	isList := t.Reference || t.OptOutList
	if isList || t.Identifies(c.ID) || c.ID == t.Subject.SourceColumn {
		return false
	}
	roles := meaning.OfTable(snap, t)
	hasRole := func(role meaning.Role) bool { return roles.Heading(role) == c.Name }
	if hasRole(meaning.ResultID) || hasRole(meaning.SampleID) {
		return true
	}
	others := []meaning.Role{meaning.Patient, meaning.Time, meaning.Test, meaning.TestName, meaning.Value}
	isNumber := c.Type.IsText() || c.Type.IsInteger()
	return len(t.KeyOrdinals()) == 1 && isNumber && !slices.ContainsFunc(others, hasRole)
}

func errMissingKey(t *schema.Table, at int, otherwise string) *errs.Error {
	name := t.Columns[at].Name
	return errs.New(errs.Meaning, "missing-key", "the file has no column %q, which the key of table %q needs",
		name, t.Name).
		WithHint("if it has another heading, name that with columns=HEADING:%s%s", name, otherwise)
}

// describeGeneratedKeys tells the sender what is lost. It notes the option for the file's corrections, and for the
// source's next file.
func (c *conversion) describeGeneratedKeys(r *Receipt) {
	if c.generated == nil {
		return
	}
	r.Warn("the file has no column %q, so each row has a generated key: %s; to correct a result, send its whole "+
		"period again", c.target.Table.Columns[c.generated.column].Name, lossesWithoutKey)
	weight := convert.Unusual // a warning for the source's first such file, and then a note
	if c.ld.amended != nil {
		weight = convert.Routine
	}
	c.target.Weigh(weight, r.Warnings[len(r.Warnings)-1])

	if r.Mapping == nil {
		r.Mapping = map[string]string{}
	}
	r.Mapping[profile.MissingKey] = profile.GenerateKeys
	if r.Record != nil {
		r.Record.Options[profile.MissingKey] = profile.GenerateKeys
	}
}

// hasRowsOf is sameRows for this conversion. Generated keys differ each time that a file is read, and do not count.
func (c *conversion) hasRowsOf(before *Receipt) bool {
	now := c.receipt()
	if c.generated != nil && hasGeneratedKeys(before) {
		name := c.target.Table.Columns[c.generated.column].Name
		now.Columns = slices.DeleteFunc(now.Columns, func(column receipt.Column) bool { return column.Name == name })
	}
	return sameRows(before, now)
}
