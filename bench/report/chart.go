package report

import (
	"errors"
	"fmt"
	"image/color"
	"io"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// Chart is a plot of lines.
type Chart struct {
	Title, X, Y string
	XLog, YLog  bool
	series      []series
}

type series struct {
	name   string
	points plotter.XYs
}

// Add adds a series. It skips infinite points, and non-positive ones on a logarithmic axis. An empty series is dropped.
func (c *Chart) Add(name string, points [][2]float64) {
	s := series{name: name}
	for _, p := range points {
		if c.XLog && !(p[0] > 0) || c.YLog && !(p[1] > 0) || math.IsInf(p[0], 0) || math.IsInf(p[1], 0) {
			continue
		}
		s.points = append(s.points, plotter.XY{X: p[0], Y: p[1]})
	}
	if len(s.points) > 0 {
		c.series = append(c.series, s)
	}
}

// Empty reports whether there is nothing to draw.
func (c *Chart) Empty() bool { return len(c.series) == 0 }

// palette returns the colorblind-safe colors of Okabe and Ito.
func palette() []color.Color {
	return []color.Color{
		color.RGBA{0x00, 0x72, 0xb2, 0xff},
		color.RGBA{0xd5, 0x5e, 0x00, 0xff},
		color.RGBA{0x00, 0x9e, 0x73, 0xff},
		color.RGBA{0xcc, 0x79, 0xa7, 0xff},
		color.RGBA{0xe6, 0x9f, 0x00, 0xff},
		color.RGBA{0x56, 0xb4, 0xe9, 0xff},
		color.RGBA{0x33, 0x33, 0x33, 0xff},
	}
}

// Write writes the chart as SVG.
func (c *Chart) Write(w io.Writer) error {
	if c.Empty() {
		return errors.New("plot: there is nothing to draw")
	}

	p := plot.New()
	p.Title.Text, p.X.Label.Text, p.Y.Label.Text = c.Title, c.X, c.Y
	p.Legend.Top, p.Legend.Left, p.Legend.Padding = true, true, vg.Points(2)
	p.Add(plotter.NewGrid())
	for i, s := range c.series {
		if err := addLine(p, i, s); err != nil {
			return fmt.Errorf("plot %s: %w", s.name, err)
		}
	}

	if c.XLog {
		setLogScale(&p.X)
	}
	if c.YLog {
		setLogScale(&p.Y)
	}

	canvas := vgsvg.New(8*vg.Inch, 4.2*vg.Inch)
	p.Draw(draw.New(canvas))
	if _, err := canvas.WriteTo(w); err != nil {
		return fmt.Errorf("write plot: %w", err)
	}
	return nil
}

// addLine draws series i. Lines are dashed once the palette repeats.
func addLine(p *plot.Plot, i int, s series) error {
	line, points, err := plotter.NewLinePoints(s.points)
	if err != nil {
		return err
	}

	all := palette()
	line.Color, line.Width = all[i%len(all)], vg.Points(1.5)
	if i >= len(all) {
		line.Dashes = []vg.Length{vg.Points(2 + float64(i/len(all))), vg.Points(2)}
	}

	points.Color, points.Shape, points.Radius = line.Color, draw.CircleGlyph{}, vg.Points(2)
	if len(s.points) > 40 {
		points.Radius = 0
	}

	p.Add(line, points)
	p.Legend.Add(s.name, line)
	return nil
}

// setLogScale makes an axis logarithmic and widens it to whole powers of ten.
func setLogScale(a *plot.Axis) {
	a.Scale, a.Tick.Marker = plot.LogScale{}, plot.LogTicks{Prec: -1}
	a.Min, a.Max = math.Pow(10, math.Floor(math.Log10(a.Min))), math.Pow(10, math.Ceil(math.Log10(a.Max*1.001)))
}
