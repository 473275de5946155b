package segment

import (
	"slices"

	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// DeliveryFieldID is the Parquet field ID of _delivery under Options.PositiveFieldIDs. Otherwise it is the virtual
// column's ID, which is negative as an int32 and makes Iceberg readers reject the file. Assay reads IDs from its own
// index, so every release opens both forms.
const DeliveryFieldID = 1 << 30

// HasPositiveFieldIDs reads a segment's Parquet footer and reports whether Iceberg readers accept its field IDs.
func (f *File) HasPositiveFieldIDs() (positive bool, err error) {
	err = guard(location{file: f.name, group: -1}, func() error {
		tail, err := f.readTail(f.size, int64(footerTailBytes))
		if err != nil {
			return err
		}
		length, err := footerLength(tail, f.size)
		if err != nil {
			return err
		}
		if tail, err = f.readTail(f.size, length); err != nil {
			return err
		}

		footer, err := parquetmeta.DecodeFooter(tail[:len(tail)-footerTailBytes])
		positive = err == nil &&
			!slices.ContainsFunc(footer.Schema, func(e parquetmeta.SchemaElement) bool { return e.FieldID < 0 })
		return err
	})
	return positive, err
}
