package cli

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
)

// logEvery is the interval between progress lines when there is no terminal.
const logEvery = 10 * time.Second

// Progress reports progress in bytes: as a bar on a terminal, otherwise as periodic lines.
type Progress struct {
	done       atomic.Int64
	total      int64
	bar        *mpb.Bar
	bars       *mpb.Progress
	sharesBars bool // another Progress shuts down the container
	stop       chan struct{}
	wait       sync.WaitGroup
}

// NewProgress starts reporting to standard error. A total of 0 means unknown.
func (t Terminal) NewProgress(name string, total int64) *Progress {
	return t.progressIn(t.newBars(), name, total)
}

// NewProgressPair starts two stacked bars with the same total. The second must end last.
func (t Terminal) NewProgressPair(total int64, first, second string) (one, two *Progress) {
	bars := t.newBars()
	one, two = t.progressIn(bars, first, total), t.progressIn(bars, second, total)
	one.sharesBars = true
	return one, two
}

// newBars returns nil if standard error is not a terminal.
func (t Terminal) newBars() *mpb.Progress {
	if !IsTerminal(t.Err) {
		return nil
	}
	return mpb.New(mpb.WithOutput(t.Err), mpb.WithWidth(40))
}

func (t Terminal) progressIn(bars *mpb.Progress, name string, total int64) *Progress {
	p := &Progress{total: total, bars: bars, stop: make(chan struct{})}
	if bars != nil {
		p.bar = bars.AddBar(total, mpb.PrependDecorators(decor.Name(name+" ")),
			mpb.AppendDecorators(decor.CountersKibiByte("% .1f / % .1f"), decor.Name("  "),
				decor.AverageSpeed(decor.SizeB1024(0), "% .1f")))
		return p
	}
	p.wait.Go(func() { p.logPeriodically(t.Err, name) })
	return p
}

func (p *Progress) logPeriodically(w io.Writer, name string) {
	tick := time.NewTicker(logEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			fmt.Fprintf(w, "%s: %s of %s\n", name, bytesize.Format(p.Done()), bytesize.Format(p.total))
		case <-p.stop:
			return
		}
	}
}

// Done returns the number of bytes done so far.
func (p *Progress) Done() int64 { return p.done.Load() }

// Add records n more bytes as done.
func (p *Progress) Add(n int64) {
	p.done.Add(n)
	if p.bar != nil {
		p.bar.IncrInt64(n)
	}
}

// Set sets the number of bytes done. It may decrease after a retry.
func (p *Progress) Set(n int64) {
	p.done.Store(n)
	if p.bar != nil {
		p.bar.SetCurrent(max(0, min(n, p.total-1))) // mpb completes a bar that reaches its total
	}
}

// End stops reporting and removes the bar.
func (p *Progress) End() {
	close(p.stop)
	p.wait.Wait()
	if p.bar == nil {
		return
	}
	p.bar.Abort(true)
	if !p.sharesBars {
		p.bars.Wait()
	}
}

// Reader wraps r so that reading from it advances p.
func (p *Progress) Reader(r io.ReadCloser) io.ReadCloser { return &progressReader{r, p} }

type progressReader struct {
	io.ReadCloser
	p *Progress
}

func (c *progressReader) Read(b []byte) (int, error) {
	n, err := c.ReadCloser.Read(b)
	c.p.Add(int64(n))
	return n, err
}
