package ingest

// progressInterval is the number of bytes between two reports within a phase.
const progressInterval = 4 << 20

// progressReporter throttles calls to Request.Progress.
type progressReporter struct {
	callback func(Progress)
	current  Progress
	reported int64 // Bytes of the last report
}

// update records progress, and reports it unless the last report is recent.
func (p *progressReporter) update(now Progress) {
	p.current = now
	if advanced := now.Bytes - p.reported; now.Bytes == 0 || advanced < 0 || advanced >= progressInterval {
		p.enter(now.Phase)
	}
}

// enter reports a phase with the current counts.
func (p *progressReporter) enter(phase Phase) {
	p.current.Phase = phase
	p.reported = p.current.Bytes
	if p.callback != nil {
		p.callback(p.current)
	}
}

// Write counts bytes that are spooled without being scanned.
func (p *progressReporter) Write(b []byte) (int, error) {
	p.update(Progress{Phase: PhaseInspect, Bytes: p.current.Bytes + int64(len(b))})
	return len(b), nil
}
