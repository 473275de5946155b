package roster

import "testing"

func TestWhichNumbersAreSimilar(t *testing.T) {
	for _, c := range []struct {
		a, b    string
		similar bool
	}{
		{"007712", "7712", true},
		{"P007", "p7", true},
		{"00P7", "P7", true},
		{"2025-007", "2025-7", true},
		{"485 777 3456", "4857773456", true},
		{"Ä\u00a012", "ä12", true},
		{"000", "0", true},
		{"100", "10", false},
		{"1007", "17", false},
		{"1 007", "17", false},
		{"P0", "P", false},
		{"A0B", "AB", false},
		{"P-7", "P7", false},
	} {
		if (fold(c.a) == fold(c.b)) != c.similar {
			t.Errorf("%q gives %q, and %q gives %q", c.a, fold(c.a), c.b, fold(c.b))
		}
	}
}
