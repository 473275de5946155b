package conversion_test

import (
	"slices"
	"testing"

	"github.com/assaydb/assay/storage/conversion"
)

func text(s string) conversion.Text { return conversion.Text{Value: s, Valid: true} }

func rules() []conversion.Rule {
	return []conversion.Rule{
		{Test: "GLU", Unit: "mg/dL", Code: "glucose", StandardUnit: text("mmol/L"), Factor: 55_510_000},
		{Source: "H2", Test: "GLU", Unit: "mg/dL", LastPeriod: "2024", Code: "urine", Factor: conversion.One},
		{Test: "K", Code: "potassium", Factor: conversion.One},
	}
}

func TestASourcesOwnRuleComesFirst(t *testing.T) {
	m, _ := conversion.Build(rules())
	for _, c := range [][3]string{{"H2", "2024-12", "urine"}, {"H2", "2025-01", "glucose"}, {"H1", "2024", "glucose"}} {
		if got := m.Convert(text("GLU"), "mg/dL", c[0], text(c[1])).Code; got != text(c[2]) {
			t.Errorf("%v: got %v", c, got)
		}
	}
	if _, decided := conversion.Build(append(rules(), rules()[0])); decided {
		t.Error("two rules for the same results were accepted")
	}
}

func TestNarrowKeepsOnlyWhatACodeNeeds(t *testing.T) {
	m, _ := conversion.Build(rules())
	tests, part := m.Narrow([]string{"potassium", "other"})
	if !slices.Equal(tests, []string{"K", "other", "potassium"}) || part.Has(conversion.BySource) {
		t.Errorf("tests %q of %q", tests, part)
	}
}

// A map comes from another node, so any bytes must do. Narrowing a sound one changes no outcome of its tests.
func FuzzMap(f *testing.F) {
	sound, _ := conversion.Build(rules())
	for i, code := range []string{"glucose", "urine", "GLU", "K"} {
		f.Add(string(sound[:len(sound)/(i+1)]), code)
	}
	f.Fuzz(func(t *testing.T, damaged, code string) {
		conversion.Map(damaged).Convert(text(code), "", "H2", text("2024"))
		tests, part := sound.Narrow([]string{code})
		for _, test := range tests {
			got := part.Convert(text(test), "mg/dL", "H2", text("2024"))
			if want := sound.Convert(text(test), "mg/dL", "H2", text("2024")); got != want {
				t.Errorf("%s: got %v, want %v", test, got, want)
			}
		}
	})
}

func TestAnOutcomeHoldsThroughoutItsSpan(t *testing.T) {
	m, decided := conversion.Build([]conversion.Rule{
		{Test: "K", LastPeriod: "2023", Code: "early"},
		{Test: "K", FirstPeriod: "2024-03", Code: "late"},
		{Source: "H2", Test: "K", FirstPeriod: "2023-12", LastPeriod: "2024-01", Code: "winter"},
		{Source: "H2", Test: "K", FirstPeriod: "2025", LastPeriod: "2025", Code: "one year"},
	})
	if !decided {
		t.Fatal("the rules overlap")
	}
	periods := []string{
		"", "2023", "2023-11", "2023-12", "2023~", "2024", "2024-01", "2024-01-31", "2024-02", "2024-03", "2024-12",
		"2025", "2025-12", "2026-01",
	}
	for _, source := range []string{"H1", "H2"} {
		for _, period := range periods {
			found := m.Convert(text("K"), "", source, text(period))
			for _, other := range periods {
				if got := m.Convert(text("K"), "", source, text(other)); found.Periods.Has(other) != (got == found) {
					t.Errorf("%s: %s gives %v, and %s gives %v", source, period, found, other, got)
				}
			}
		}
	}
}
