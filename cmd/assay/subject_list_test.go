package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
)

func TestSubjectLists(t *testing.T) {
	for _, c := range []struct {
		text  string
		flags subjectFlags
		want  string
	}{
		{text: "P1", want: "[{P1 }] [1]"},
		{text: "ABC\r\n\r\n 007 \r\n12\r\nTotal\r\n", want: "[{ABC } {007 } {12 } {Total }] [1 3 4 5]"},
		{text: "\ufeffPatient ID\nP1\n", flags: subjectFlags{source: "H1"}, want: "[{P1 H1}] [2]"},
		{text: "\xff\xfeP\x001\x00\n\x00", want: "[{P1 }] [1]"},
		{text: "1^^^A\n2^^^A\n", want: "[{1^^^A } {2^^^A }]"},
		{text: "sep=;\nKlinik;Pat.-Nr.;Grund\nH1;M\xfcller;\n;;\nH2;\"a;b\";x\n", flags: subjectFlags{encoding: "latin1"}, want: "[{Müller H1} {a;b H2}] [3 5]"},
		{text: "M\xfcller\n", want: "encoding=windows-1252 -> Müller"},
		{text: "P1\tH1\nP2\tH2\n", flags: subjectFlags{column: "1", sourceColumn: "2"}, want: "[{P1 H1} {P2 H2}]"},
		{text: "id,Fall\n1,P1\n", flags: subjectFlags{column: "fall"}, want: "[{P1 }]"},
		{text: "P1\npatient,source\nP2,H1\n", want: "line 1 stands above the header"},
		{text: "Klinik,P1\nH2,P2\n", flags: subjectFlags{column: "2"}, want: "line 1 may be a header or a person"},
		{text: "P1,P2\n", want: "--column"},
		{text: "id,patient\n1,P1\n", want: "--column"},
		{text: "patient,site,hospital\nP1,a,b\n", want: "--source-column"},
		{text: "patient,source\nP1,H1\n,H1\n", want: "line 3 has no identifier"},
		{text: "P1\n\"P2\nP3\n", want: "line 2:"},
		{text: "identifier\n", want: "nobody"},
	} {
		c.flags.file = "-"
		list, err := c.flags.read(t.Context(), cli.Terminal{In: strings.NewReader(c.text), Err: io.Discard}, nil)
		got := strings.ReplaceAll(fmt.Sprint(list, err), " false false false}", "}") // no list confirms anything
		if !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want %s", c.text, got, c.want)
		}
	}
}
