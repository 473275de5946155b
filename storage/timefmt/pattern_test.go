package timefmt

import (
	"math/rand/v2"
	"testing"

	"github.com/assaydb/assay/storage/schema"
)

func TestModesAgree(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, format := range []string{
		"%d %M %Y %T", "%W, %D %b %Y %r", "%Y%j%H%i%s", "%x-%v-%a %k:%i:%s.%f", "%c/%e/%Y %l:%i:%S %p",
	} {
		p, err := Compile(format)
		if err != nil {
			t.Fatal(err)
		}

		for range 500 {
			wall := r.Int64N(4e9) * MicrosPerSecond
			text := AppendFormat(nil, format, wall, false)
			load, _ := p.Parse(text)
			sql, _ := Parse(text, format, MySQLMode)
			if load != ClockOf(wall) || sql != load {
				t.Fatalf("%q as %q: load %v, SQL %v", text, format, load, sql)
			}
		}
	}
}

func TestPatternDialects(t *testing.T) {
	want := Clock{Year: 2025, Month: 3, Day: 4, Hour: 15, Minute: 6}
	for pattern, text := range map[string]string{
		"%Y-%m-%d %H:%M:%S":   "2025-03-04 15:06:00",
		"%d %B %Y %H:%M":      "4 March 2025 15:06",
		"dd.MM.yyyy HH:mm":    "04.03.2025 15:06",
		"DD.MM.YYYY HH:MM:SS": "04.03.2025 15:06:00",
		"DD-MON-YYYY HH24:MI": "04-MAR-2025 15:06",
		"YYYY-MM-DDTHH:mm":    "2025-03-04T15:06",
		"%m/%d/%y %H:%i %p":   "3/4/25 03:06 PM",
	} {
		p, err := Compile(pattern)
		if err != nil {
			t.Fatal(err)
		}
		if got, status := p.Parse([]byte(text)); status != OK || got != want {
			t.Errorf("%q as %q: %v, status %d", text, pattern, got, status)
		}
	}
}

func TestPatterns(t *testing.T) {
	for _, c := range []struct{ pattern, in, want string }{
		{"%d/%m/%Y", "01/02/2025", "2025-02-01T00:00:00Z"},
		{"%m/%d/%Y", "01/02/2025", "2025-01-02T00:00:00Z"},
		{"DD.MM.YYYY", "3.2.2025", "2025-02-03T00:00:00Z"},
		{"DD.MM.YYYY HH:mm:ss", "03.02.2025 04:05:06", "2025-02-03T04:05:06Z"},
		{"%d-%b-%y", "03-Feb-25", "2025-02-03T00:00:00Z"},
		{"%d-%b-%y", "03-feb-70", "1970-02-03T00:00:00Z"},
		{"%Y%m%d", "20250203", "2025-02-03T00:00:00Z"},
		{"%m/%d/%Y %h:%i %p", "2/3/2025 12:05 AM", "2025-02-03T00:05:00Z"},
		{"%Y-%m-%d %T.%f", "2025-02-03 04:05:06.5", "2025-02-03T04:05:06.5Z"},
		{"%Y-%m-%dT%T%z", "2025-02-03T04:05:06+01:00", "2025-02-03T03:05:06Z"},
		{"%d/%m/%Y", "30/02/2025", ""},
		{"%d/%m/%Y", "2025-02-03", ""},
		{"%d/%m/%Y", "1/2/2025x", ""},
		{"%d/%m/%Y", "1/2/25", ""},
	} {
		p, err := Compile(c.pattern)
		if err != nil {
			t.Fatal(err)
		}

		clock, why := p.Parse([]byte(c.in))
		v := clock.Wall() - clock.Offset
		got := ""
		if why == OK {
			got = string(schema.AppendTimestamp(nil, v))
		}
		if got != c.want {
			t.Errorf("%q by %q: %q (%v), want %q", c.in, c.pattern, got, why, c.want)
		}
	}
	for _, bad := range []string{"", "%", "%Q", "%d/%m", "YYYY"} {
		if _, err := Compile(bad); err == nil {
			t.Errorf("pattern %q is accepted", bad)
		}
	}
}

func TestFixedLayoutMatchesReader(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for _, format := range []string{"%d.%m.%Y", "%m/%d/%Y %T", "%Y%m%d%H%i"} {
		fast, slow := Pattern{format: format, fixed: newFixedLayout(format)}, Pattern{format: format}
		for range 5000 {
			text := AppendFormat(nil, format, r.Int64N(4e15), false)
			text[r.IntN(len(text))] = "0139/.: x"[r.IntN(9)]
			got, status := fast.Parse(text)
			if want, wantStatus := slow.Parse(text); status != wantStatus || status == OK && got != want {
				t.Fatalf("%q as %q: %v (%d), want %v (%d)", text, format, got, status, want, wantStatus)
			}
		}
	}
}
