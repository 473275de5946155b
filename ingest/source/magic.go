package source

import (
	"bytes"

	"github.com/assaydb/assay/storage/errs"
)

// magicBytes is the length of the prefix checked for magic numbers.
const magicBytes = 16

// unsupportedFormats lists the magic numbers of formats commonly uploaded by mistake. None is a plausible start of a
// CSV header.
func unsupportedFormats() []struct{ magic, what string } {
	return []struct{ magic, what string }{
		{"ARROW1\x00\x00", "an Arrow file"},
		{"Obj\x01", "an Avro file"},
		{"SQLite format 3\x00", "a SQLite database"},
		{"%PDF-", "a PDF document"},
		{"\x89PNG\r\n\x1a\n", "a PNG image"},
		{"\xff\xd8\xff", "a JPEG image"},
		{"BZh91AY&SY", "compressed with bzip2"},
		{"\xfd7zXZ\x00", "compressed with xz"},
		{"7z\xbc\xaf\x27\x1c", "a 7-Zip archive"},
		{"\x04\x22\x4d\x18", "compressed with LZ4"},
	}
}

// checkMagic returns an error that names a recognized unsupported format, which is more useful than thousands of
// rejects.
func checkMagic(head []byte) error {
	if bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")) {
		return errs.New(errs.MediaType, "not-csv",
			"the upload is an Excel 97-2003 workbook (.xls), a password-protected workbook or another Office file").
			WithHint("save it as .xlsx without a password, or as CSV")
	}

	for _, f := range unsupportedFormats() {
		if bytes.HasPrefix(head, []byte(f.magic)) {
			return errs.New(errs.MediaType, "not-csv", "the upload is %s, not CSV, Excel, JSON Lines or Parquet",
				f.what).
				WithHint("export the table as one of these, plain or compressed with gzip, zstd or ZIP")
		}
	}
	return nil
}

// isZip recognizes the first member of an archive, or the directory of an empty one.
func isZip(head []byte) bool {
	return bytes.HasPrefix(head, []byte("PK\x03\x04")) || bytes.HasPrefix(head, []byte("PK\x05\x06"))
}
