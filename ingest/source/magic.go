package source

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/errs"
)

// magicBytes is the length of the prefix checked for magic numbers.
const magicBytes = 16

// unsupportedFormats lists the magic numbers of formats commonly uploaded by mistake. None is a plausible start of a
// CSV header.
var unsupportedFormats = []struct{ magic, what string }{
	{"ARROW1\x00\x00", "an Arrow file"},
	{"Obj\x01", "an Avro file"},
	{"SQLite format 3\x00", "a SQLite database"},
	{"%PDF-", "a PDF document"},
	{"-----BEGIN PGP M", "encrypted with PGP"},
	{"age-encryption.o", "encrypted with age"},
	{"\x89PNG\r\n\x1a\n", "a PNG image"},
	{"\xff\xd8\xff", "a JPEG image"},
	{"BZh91AY&SY", "compressed with bzip2"},
	{"\xfd7zXZ\x00", "compressed with xz"},
	{"7z\xbc\xaf\x27\x1c", "a 7-Zip archive"},
	{"\x04\x22\x4d\x18", "compressed with LZ4"},
	{"Rar!\x1a\x07", "a RAR archive"},
	{"GIF87a", "a GIF image"},
	{"GIF89a", "a GIF image"},
	{"II*\x00", "a TIFF image"},
	{"MM\x00*", "a TIFF image"},
	{"\x7fELF", "a program"},
	{"MZ\x90\x00", "a program"},
	{"\xff\xff\xff\xff", "an Arrow stream"},
	{"\x89HDF\r\n", "an HDF5 file"},
	{"\x00\x01\x00\x00Standard ", "an Access database"},
	{"$FL2@(#)", "an SPSS file"},
	{"$FL3@(#)", "an SPSS file"},
	{"<stata_dta>", "a Stata file"},
	{"HEADER RECORD***", "a SAS transport file"},
	{"X\n\x00\x00\x00", "an R data file"},
	{"RDX2\nX\n", "an R data file"},
	{"RDX3\nX\n", "an R data file"},
}

// lateMagics lists the magic numbers that do not begin a file.
var lateMagics = []struct {
	offset      int
	magic, what string
}{
	{12, "\xc2\xea\x81\x60\xb3\x14\x11\xcf", "a SAS data set"},
	{128, "DICM\x02\x00", "a DICOM image"},
	{257, "ustar\x00", "a tar archive"},
	{257, "ustar  \x00", "a tar archive"},
}

const notTable = "the upload is %s, not CSV, Excel, JSON Lines or Parquet"

func unsupportedError(what string) error {
	return errs.New(errs.MediaType, "not-csv", notTable, what).
		WithHint("export the table as one of these, plain or compressed with gzip, zstd or ZIP")
}

// checkMagic returns an error that names a recognized unsupported format, which is more useful than thousands of
// rejects.
func checkMagic(head []byte) error {
	if bytes.HasPrefix(head, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")) {
		return errs.New(errs.MediaType, "not-csv",
			"the upload is an Excel 97-2003 workbook (.xls), a password-protected workbook or another Office file").
			WithHint("save it as .xlsx without a password, or as CSV")
	}

	if isPGP(head) {
		return errs.New(errs.MediaType, "not-csv", notTable, "encrypted with PGP").WithHint("decrypt it first")
	}
	for _, f := range unsupportedFormats {
		if bytes.HasPrefix(head, []byte(f.magic)) {
			return unsupportedError(f.what)
		}
	}
	return nil
}

// isZip recognizes the first member of an archive, or the directory of an empty one.
func isZip(head []byte) bool {
	return bytes.HasPrefix(head, []byte("PK\x03\x04")) || bytes.HasPrefix(head, []byte("PK\x05\x06"))
}

// isPGP recognizes the packet with the session key that begins an encrypted message (RFC 9580, 4.2, 5.1 and 5.3): its
// tag, a length of one or two bytes, and a version, which in text would be a control character.
func isPGP(head []byte) bool {
	if len(head) < 4 || !slices.Contains([]byte{0x84, 0x85, 0x8c, 0xc1, 0xc3}, head[0]) {
		return false
	}
	version := head[2]
	if head[0] == 0x85 || head[0] >= 0xc0 && head[1] >= 192 {
		version = head[3]
	}
	return version >= 3 && version <= 6
}
