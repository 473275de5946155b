package study

import (
	"context"
	"fmt"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// content tells whether a part still has the rows that it was kept with. It sums the hashes that segments have for
// their columns, so the rows need be neither sorted nor printed.
type content struct {
	rows    int64
	fields  []batch.Field
	columns []schema.ColumnHash
}

// contentOf returns what a result will have returned at its end.
func contentOf(res *planner.Result) *content {
	c := &content{fields: res.Fields, columns: make([]schema.ColumnHash, len(res.Fields))}
	res.Observe(func(b *batch.Batch) error {
		b = b.Compact()
		c.rows += int64(b.Len)
		for i := range c.columns {
			sum, _ := segment.Hash(b.Cols[i])
			c.columns[i].Add(sum)
		}
		return nil
	}, func() {})
	return c
}

// hash is stored, so its text must not change.
func (c *content) hash() string {
	var text []byte
	for i, f := range c.fields {
		sum, _ := c.columns[i].MarshalText() // it cannot fail
		text = fmt.Appendf(text, "%q %s %s\n", f.Name, f.Type.String(), sum)
	}
	return fmt.Sprintf("%x", xxh3.Hash128(text).Bytes())
}

// queryPart is not subject to the query timeout, or a large extract could be copied but not kept or downloaded.
func (s Studies) queryPart(ctx context.Context, part *Part, order string) (*planner.Result, error) {
	res, err := s.Run(ctx, &planner.Request{SQL: "SELECT * FROM " + part.Table + order, ReadOnly: true, Untimed: true})
	return res, withoutSQL(err)
}

// recordContent sets the rows and the hash of a part.
func (s Studies) recordContent(ctx context.Context, part *Part) error {
	res, err := s.queryPart(ctx, part, "")
	if err != nil {
		return err
	}
	defer res.Close()
	for c := contentOf(res); ; {
		if b, err := res.Next(ctx); b == nil {
			part.Rows, part.Hash = c.rows, c.hash()
			return err
		}
	}
}
