package system

import "github.com/assaydb/assay/storage/schema"

// Collations returns the rows of SHOW COLLATION: name, character set, ID, whether it is the default, whether it is
// compiled, sort length and padding. It lists every ID that a result column can carry, because Connector/NET looks each
// of them up there.
func Collations() [][]string {
	return [][]string{
		{"utf8mb4_bin", "utf8mb4", "46", "Yes", "Yes", "1", "NO PAD"},
		{"latin1_bin", "latin1", "47", "Yes", "Yes", "1", "NO PAD"},
		{"binary", "binary", "63", "Yes", "Yes", "1", "NO PAD"},
	}
}

// Charsets returns the rows of SHOW CHARACTER SET: name, description, default collation and bytes per character.
func Charsets() [][]string {
	return [][]string{
		{"utf8mb4", "UTF-8 Unicode", "utf8mb4_bin", "4"},
		{"latin1", "cp1252 West European", "latin1_bin", "1"},
		{"binary", "Binary pseudo charset", "binary", "1"},
	}
}

func charsetRows(Catalog) (rows [][]schema.Value) {
	for _, c := range Charsets() {
		rows = append(rows, textRow(c[0], c[2], c[1], c[3]))
	}
	return rows
}

func collationRows(Catalog) (rows [][]schema.Value) {
	for _, c := range Collations() {
		rows = append(rows, textRow(c...))
	}
	return rows
}

func collationCharsetRows(Catalog) (rows [][]schema.Value) {
	for _, c := range Collations() {
		rows = append(rows, textRow(c[:2]...))
	}
	return rows
}
