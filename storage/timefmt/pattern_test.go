package timefmt

import (
	"math/rand/v2"
	"testing"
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
