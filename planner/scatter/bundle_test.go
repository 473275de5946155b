package scatter_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/scatter"
	"github.com/assaydb/assay/storage/schema"
)

// located finds the nodes of a segment as the digits of its Location.
type located struct{ *scatter.Loopback }

func (l located) View() scatter.View { return l }

func (located) Holders(seg *schema.Segment, to []int) []int {
	for _, digit := range seg.Location {
		to = append(to, int(digit-'0'))
	}
	return to
}

func TestReadsWholeSources(t *testing.T) {
	nodes := located{scatter.NewLoopback(operator.Env{}, nil, "n0", "n1", "n2")}
	s := scatter.New(scatter.Config{Local: nodes.Local(), Cluster: nodes})

	// A segment is its sources, with ~ for superseded rows, and the nodes that store it.
	for segments, want := range map[string]bool{
		"a@,b@,c@":                       true,
		"a@01,a@12,a@,b@0,b@02,c@2,c@12": true,
		"a@01,a@12,a@02,b@,b@,c@,c@":     false, // no node has all of a
		"a@0,b@0,c@0":                    false,
		"a@,a@,a@,a@,b@,c@":              false,
		"a+b@,c+d@,e+f@":                 true,
		"a+b@,c+d@,b+c@":                 false,
		"a+~b@,~a+b@,~b+c@":              true,
		"a@, a@,a @":                     false, // their patients have the same keys
	} {
		scan := &fragment.Scan{}
		for text := range strings.SplitSeq(segments, ",") {
			sources, holders, _ := strings.Cut(text, "@")
			seg := schema.Segment{Rows: 1000, Location: holders}
			for source := range strings.SplitSeq(sources, "+") {
				source, superseded := strings.CutPrefix(source, "~")
				seg.Parts = append(seg.Parts, schema.Part{Source: source, Live: !superseded})
			}
			scan.Segments = append(scan.Segments, seg)
		}
		if got := s.ReadsWholeSources([]*fragment.Scan{scan}); got != want {
			t.Errorf("%s: got %v", segments, got)
		}
	}
}
