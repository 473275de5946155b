package mirror

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// Partition directories follow Hive, because Spark, Trino and Athena take the column's value from the path. They decode
// each %XX as one character, not as a byte of UTF-8, and expect keys in lower case:
//
//	value of Hospital   directory                             legacy directory
//	Köln Süd            hospital=Köln Süd                     Hospital=K%C3%B6ln%20S%C3%BCd
//	a/b=c %             hospital=a%2Fb%3Dc %25                Hospital=a%2Fb%3Dc%20%25
//	'' or NULL          hospital=__HIVE_DEFAULT_PARTITION__   Hospital=%00 for ''

const (
	maxDirectoryBytes = 255
	// tightDirectoryBytes lets the longest table name and four partition directories fit in object.MaxKeyBytes.
	tightDirectoryBytes = 145
	minValueBytes       = 32
)

// liveKey returns a valid object key for any table and partition.
func liveKey(t *schema.Table, s *schema.Segment) string {
	if key := liveKeyWithin(t, s, maxDirectoryBytes); len(key) <= object.MaxKeyBytes {
		return key
	}
	return liveKeyWithin(t, s, tightDirectoryBytes)
}

func liveKeyWithin(t *schema.Table, s *schema.Segment, directoryBytes int) string {
	key := LivePrefix(t.Name)
	for i, p := range t.PartitionBy {
		name := shorten(hiveEscape(partitionKey(t, p)), directoryBytes-minValueBytes) + "="
		key += name + shorten(hiveEscape(p.PathValue(s.Partition[i])), directoryBytes-len(name)) + "/"
	}
	return key + storage.SegmentFile(s.ID)
}

// legacyLiveKey returns the key that earlier releases use. It may be too long to be valid.
func legacyLiveKey(t *schema.Table, s *schema.Segment) string {
	return path.Join(livePrefix, EscapeName(t.Name), t.PartitionPath(s.Partition), storage.SegmentFile(s.ID))
}

// partitionKey names a partition column. A derived name such as at_month must not clash with a column.
func partitionKey(t *schema.Table, p schema.Transform) string {
	key := strings.ToLower(p.Key(t))
	for p.Kind != schema.Identity && t.Column(key) >= 0 {
		key += "_"
	}
	return key
}

// hiveEscape escapes Hive's special characters, and those that the XML of an S3 listing cannot hold.
func hiveEscape(s string) string {
	if s == "" {
		return schema.HiveNull
	}

	var b strings.Builder
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		if r < ' ' || strings.ContainsRune("\"#%'*/:=?\\{[]^\x7f\ufffe\uffff", r) || r == utf8.RuneError && n == 1 {
			for i := range n {
				fmt.Fprintf(&b, "%%%02X", s[i])
			}
		} else {
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	return b.String()
}

// shorten cuts escaped text that exceeds limit bytes, and appends a hash so that different texts stay different.
func shorten(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	suffix := fmt.Sprintf("~%.8x", sha256.Sum256([]byte(s)))
	end := limit - len(suffix)
	for !utf8.RuneStart(s[end]) || s[end-1] == '%' || s[end-2] == '%' {
		end--
	}
	return s[:end] + suffix
}
