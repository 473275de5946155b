package sqlparse

import (
	"encoding/hex"
	"regexp"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/errs"
)

// LoadData is LOAD DATA LOCAL INFILE. It is not a Statement: only a MySQL connection can ask its client for the file.
type LoadData struct {
	File, Database, Table, Charset string

	Delimiter, Quote, Escape, LineEnd *string // nil if not given

	IgnoreLines int64
	Columns     []string          // "" for a field that goes to a variable
	Options     map[string]string // from SET @name = value
}

var beginsWithLoad = regexp.MustCompile(`(?is)^(\s|/\*.*?\*/|(--|#)[^\n]*\n)*load\b`)

// ParseLoadData parses LOAD DATA. It returns nil for any other text.
func ParseLoadData(text string) (*LoadData, error) {
	if len(text) > lex.MaxTextBytes || !beginsWithLoad.MatchString(text) {
		return nil, nil
	}
	src, err := lex.NewSource(text, Options{})
	if err == nil {
		err = src.Tokenize()
	}
	if err != nil {
		return nil, err
	}

	p := loadParser{wordReader: wordReader{src: src}, out: LoadData{Options: map[string]string{}}}
	if !p.accept("LOAD") {
		return nil, nil
	}
	p.target()
	p.layout()
	p.columns()
	if !p.done() {
		p.fail("the end of the statement")
	}
	return &p.out, p.err
}

type loadParser struct {
	wordReader
	out LoadData
}

func (p *loadParser) target() {
	p.expect("DATA")
	p.accept("LOW_PRIORITY", "CONCURRENT")
	if !p.accept("LOCAL") {
		p.refuse("LOAD DATA without LOCAL", "write LOAD DATA LOCAL INFILE to send a file of the client")
	}
	p.expect("INFILE")
	p.out.File = p.text()

	if p.accept("REPLACE") {
		p.refuse("REPLACE", "tables have no unique keys; SET @source = '...', @period = '...' replaces a delivery")
	}
	p.accept("IGNORE")
	p.expect("INTO TABLE")
	if p.out.Table = p.name(); p.accept(".") {
		p.out.Database, p.out.Table = p.out.Table, p.name()
	}
	if p.accept("CHARACTER SET", "CHARSET") {
		p.out.Charset = p.name()
	}
}

func (p *loadParser) layout() {
	for more := p.accept("FIELDS", "COLUMNS"); more; {
		switch {
		case p.accept("TERMINATED BY"):
			p.out.Delimiter = p.characters()
		case p.accept("OPTIONALLY ENCLOSED BY", "ENCLOSED BY"):
			p.out.Quote = p.characters()
		case p.accept("ESCAPED BY"):
			p.out.Escape = p.characters()
		default:
			more = false
		}
	}

	for more := p.accept("LINES"); more; {
		if p.accept("TERMINATED BY") {
			p.out.LineEnd = p.characters()
		} else if more = p.accept("STARTING BY"); more && *p.characters() != "" {
			p.refuse("LINES STARTING BY", "remove the prefix from the file")
		}
	}

	if p.accept("IGNORE") {
		if p.out.IgnoreLines = p.count(); !p.accept("LINES", "ROWS") {
			p.fail("LINES")
		}
	}
}

// characters reads a string or a hexadecimal literal.
func (p *loadParser) characters() *string {
	if t := p.src.TypeAt(p.at); t != vt.HEX && t != vt.HEXNUM {
		return new(p.text())
	}
	raw, err := hex.DecodeString(strings.TrimPrefix(p.token("", vt.HEX, vt.HEXNUM), "0x"))
	if err != nil {
		p.reject("pairs of hexadecimal digits")
	}
	return new(string(raw))
}

func (p *loadParser) columns() {
	if !p.accept("( )") && p.src.TypeAt(p.at) == '(' {
		p.out.Columns = p.parenthesized(func() string {
			if p.src.TypeAt(p.at) == vt.AT_ID {
				p.at++
				return ""
			}
			return p.name()
		})
	}

	for more := p.accept("SET"); more; more = p.accept(",") {
		if p.src.TypeAt(p.at) != vt.AT_ID {
			p.refuse("computing columns in LOAD DATA",
				"SET takes the parameters of an upload, such as @source = 'H1', @date_format = '%d.%m.%Y'")
		}
		name := strings.ToLower(p.token("@name", vt.AT_ID))
		p.expect("=")
		p.out.Options[name] = p.value()
	}
}

func (p *loadParser) refuse(what, hint string) {
	if p.err == nil {
		p.err = Errorf(p.src.Text, p.pos(), errs.Meaning, "unsupported-syntax", 1235, "not supported: %s", what).
			WithHint("%s", hint)
	}
	p.fail("")
}
