package dialect

import (
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/source"
)

// Usual is how the source's other files were written. Unlike an option, it applies only where it fits the file.
type Usual struct {
	Charset     string
	DateFormats map[string]string // by column, in lower case
}

// usualCharset returns the source's code page, unless the file is UTF-8 apart from some damage.
func (f *File) usualCharset(head []byte) source.Charset {
	usual, err := source.ParseCharset(f.usual.Charset)
	if err != nil || usual == "" || strings.HasPrefix(string(usual), "utf") {
		return ""
	}
	balance := 0
	for _, r := range string(head) {
		if r == utf8.RuneError {
			balance++
		} else if r >= utf8.RuneSelf {
			balance--
		}
	}
	if balance <= 0 {
		return ""
	}
	return usual
}

// addUsualFormats adds to date_formats= those of the fields that have no declared one.
func (f *File) addUsualFormats() {
	d := &f.Dialect
	if len(f.usual.DateFormats) == 0 || d.DateFormat+d.TimestampFormat != "" {
		return
	}
	declared, _ := f.FieldFormats() // checked once all fields are named
	for field, name := range f.Names {
		format := f.usual.DateFormats[strings.ToLower(name)]
		if format != "" && declared[field] == nil && !strings.ContainsAny(name, ":|") {
			d.DateFormats = strings.TrimPrefix(d.DateFormats+"|"+name+":"+format, "|")
		}
	}
}
