package rows

import "github.com/assaydb/assay/ingest/csvscan"

// Selector is asked about each data record of a file, in order, whether it belongs to the load. The scanning goroutine
// calls it. In a wide file, it is asked once for each line that has records.
type Selector func() (wanted bool, err error)

// keep removes the records that are not wanted, and counts their bytes as skipped.
func (c *Chunk) keep(wanted Selector) (err error) {
	var details map[int32]csvscan.FaultDetail
	kept, ok, line := 0, false, int64(-1)
	for i, rec := range c.Records {
		if c.Origin == nil || rec.Line != line {
			if ok, err = wanted(); err != nil {
				return err
			}
		}
		line = rec.Line
		if !ok {
			c.skipped.Bytes += rec.Span
			continue
		}

		if rec.Fault == csvscan.FaultCustom {
			if details == nil {
				details = map[int32]csvscan.FaultDetail{}
			}
			details[int32(kept)] = c.FaultDetails[int32(i)]
		}
		c.Records[kept] = rec
		kept++
	}
	c.Records, c.FaultDetails = c.Records[:kept], details
	return nil
}
