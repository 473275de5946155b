package expr

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

func TestPatternsReadWhatTheyWrite(t *testing.T) {
	loc, err := Location("Asia/Kolkata")
	if err != nil {
		t.Fatal(err)
	}

	r := rand.New(rand.NewPCG(3, 9))
	for _, c := range [][3]string{
		{"strftime", "strptime", "%Y %W %u %T"},
		{"strftime", "strptime", "%Y %U %a %r"},
		{"strftime", "strptime", "%G-W%V-%u %-H %-M %-S %z"},
		{"strftime", "strptime", "%y%j %X.%g"},
		{"strftime", "strptime", "%s"},
		{"to_char", "to_date", `FMDD MONTH YYYY "Q"Q HH12:MI:SS am OF`},
		{"format_datetime", "parse_datetime", "EEE, d MMM yyyy 'at' h:m:s a ZZ"},
	} {
		for range 300 {
			var b builder
			want := &Literal{schema.IntValue(schema.TypeTimestamp, r.Int64N(3e9)*timefmt.MicrosPerSecond)}
			e := b.call(c[1], b.call(c[0], want, textConst(c[2])), textConst(c[2]))
			if got := Fold(e, &Env{Zone: loc}); b.err != nil || !Equal(got, want) {
				t.Fatalf("%s is %s: %v", Format(e), Format(got), b.err)
			}
		}
	}
}

// FuzzPatterns checks that a pattern is either rejected or formats text that can be passed to the parser.
func FuzzPatterns(f *testing.F) {
	for _, s := range []string{
		"%", "%Y%", "%-", "%E3", "%k%P", `YYYY"`, "FM", "FMDay", "yyyy'", "d''", "%Y\xff", "Dé",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, pattern string) {
		day := &Literal{schema.IntValue(schema.TypeDate, 20_000)}
		for _, d := range []*timefmt.Dialect{
			timefmt.MySQL, timefmt.Strftime, timefmt.ClickHouse, timefmt.Postgres, timefmt.Java,
		} {
			binder := patternBinder{d}
			text, err := binder.bindWrite(nil, []Expr{day, textConst(pattern)})
			if err != nil {
				continue
			}
			if v, ok := isLiteral(Fold(text, &Env{})); !ok || v.S == "" {
				t.Errorf("%s gives no text", Format(text))
			}
			if back, err := binder.bindRead(nil, []Expr{text, textConst(pattern)}); err == nil {
				if got := Fold(back, &Env{}); !got.Type().IsTemporal() {
					t.Errorf("%s is %s", Format(back), got.Type())
				}
			}
		}
	})
}
