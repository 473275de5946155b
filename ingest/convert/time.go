package convert

import (
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// times converts a TIME column. It is stored as text, and queries would read any other text in it as NULL.
func (c *Converter) times(data []byte, cells []csvscan.Field, j int) (_ *batch.Vector, bad bool) {
	v := &batch.Vector{
		Type: schema.TypeVarchar, Len: len(cells), Off: make([]uint32, len(cells)+1), Valid: make([]byte, len(cells)),
	}
	for i, f := range cells {
		text, null := c.readers[j].text(data[f.Start:f.End()], f)
		if text = trim(text); !null && len(text) > 0 && !IsNullWord(text) && !c.plan.Rules.isNull(text) {
			if _, ok := timefmt.ParseTime(string(text)); !ok {
				c.fault(i, j, NotTime)
				bad = true
			}
			v.Data, v.Valid[i] = append(v.Data, text...), 1
		}
		v.Off[i+1] = uint32(len(v.Data))
	}
	return v, bad
}
