package operator

import "math"

const (
	// judgeParts is how many partitions are folded to see whether keys repeat.
	judgeParts = 8
	// waitShare is the share of the grant, one part in so many, up to which the rows of all workers wait together.
	waitShare = 4
)

// waits reports whether rows stay written down until the end, although there are many. Where nearly every row has a key of its own,
// tables take more memory than rows do, and grow again and again; at the end the table of one partition is made at a time and given
// up once its groups are given out. A few partitions tell.
func (l *rowLog) waits() (bool, error) {
	if l.judged {
		return false, nil
	}
	l.judged = true
	run, rows := l.into.agg.run, rowsBelow(l.into.agg.node.Input)
	grant := run.grant.Limit()
	if l.shape.form != nil || run.env.Debug.NoLogWaits || rows == 0 || grant > 0 && rows*int64(8*l.shape.width) > grant/waitShare {
		return false, nil
	}
	for p := range judgeParts {
		if err := l.into.fold(l, p); err != nil {
			return false, err
		}
	}
	if 2*l.groups < l.rows {
		return false, nil
	}
	wayLogDeferred.Hit()
	l.limit, l.waiting = math.MaxInt64, true
	return true, nil
}
