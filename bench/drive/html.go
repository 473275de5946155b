package drive

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"time"

	"github.com/assaydb/assay/bench/report"
)

//go:embed page.html
var pageText string

// page is the input of the HTML template.
type page struct {
	Title     string
	Lines     []string
	Plots     []template.HTML
	Grid      [][]string
	Questions []Summary
}

// HTML writes a self-contained page with the latency distribution, the timeline and the table.
func (r *Result) HTML(w io.Writer) error {
	p := page{
		Title:     r.heading(),
		Grid:      r.grid(),
		Questions: r.Questions,
		Lines:     append([]string{r.Started.Format(time.RFC1123) + ", version " + r.Version}, r.notes()...),
	}
	tail := report.Chart{Title: "Tail latency", X: "one request in ...", Y: "ms", XLog: true, YLog: true}
	for i := range r.Questions {
		tail.Add(r.Questions[i].Name, r.Questions[i].tailCurve())
	}

	tail.Add("all", r.Total.tailCurve())
	timeline := report.Chart{Title: "Slowest request by scheduled second", X: "s", Y: "ms", YLog: true}
	var slowest [][2]float64
	for i, s := range r.Timeline {
		if s.Due > 0 {
			slowest = append(slowest, [2]float64{float64(i), s.SlowestMS})
		}
	}
	timeline.Add("slowest", slowest)
	return p.write(w, &tail, &timeline)
}

// HTML writes a comparison as a page.
func (c *Comparison) HTML(w io.Writer) error {
	p := page{Title: "Two runs compared", Grid: c.grid(), Lines: []string{"Before: " + c.Before, "After: " + c.After}}
	for _, warning := range c.Warnings {
		p.Lines = append(p.Lines, "Settings differ: "+warning)
	}

	all := c.Changes[len(c.Changes)-1]
	tail := report.Chart{
		Title: "Tail latency, all queries",
		X:     "one request in ...",
		Y:     "ms",
		XLog:  true,
		YLog:  true,
	}
	tail.Add("before", all.Before.tailCurve())
	tail.Add("after", all.After.tailCurve())
	return p.write(w, &tail)
}

func (p *page) write(w io.Writer, charts ...*report.Chart) error {
	for _, c := range charts {
		if c.Empty() {
			continue
		}
		var svg bytes.Buffer
		if err := c.Write(&svg); err != nil {
			return err
		}
		from := max(0, bytes.Index(svg.Bytes(), []byte("<svg"))) // skip the XML prolog
		p.Plots = append(p.Plots, template.HTML(svg.Bytes()[from:]))
	}

	t, err := template.New("page").Parse(pageText)
	if err != nil {
		return fmt.Errorf("read the page's template: %w", err)
	}
	return t.Execute(w, p)
}
