//go:build !amd64

package convert

import "github.com/assaydb/assay/ingest/csvscan"

func (t *cellTable) probe(data []byte, cells []csvscan.Field, codes []int32) (known int, hash uint32) {
	return t.probeScalar(data, cells, codes)
}

func shapesSIMD([]byte, []csvscan.Field, byte, []shape, []int64) int { return 0 }
