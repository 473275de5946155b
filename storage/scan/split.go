package scan

import "slices"

// Near the end of a scan, whole row groups would leave readers idle: of three groups and two readers, one reads two.
// So a reader then keeps only its share of the pages that are left, and returns the others to the queue as a piece.

// splitRows splits a row group that has turned out to be read row by row.
func (q *queue) splitRows(u *workUnit) {
	q.mu.Lock()
	defer q.mu.Unlock()
	u.asRows = true
	q.split(u)
}

// split shortens a unit that has just been taken, if it can and should. mu is held.
//
// A TopN gains more from its bound than from readers, and an attached file cannot be entered at any page. A scan of one
// row group stays whole, so that the rows of a small table always come in the same order.
func (q *queue) split(u *workUnit) {
	s := q.scan
	unopened := q.next < len(q.order) || s.req.Source != nil || q.opening+len(q.ahead) > 0
	if unopened || len(q.units) >= q.readers || q.taken+len(q.units) < 2 ||
		!u.asRows || s.top != nil || u.file.seg.Location != "" || s.opt.NoSplits {
		return
	}

	left := u.pages.len()
	for _, other := range q.units {
		left += other.pages.len()
	}
	share := (left + q.readers - 1) / q.readers
	if share >= u.pages.len() {
		return
	}

	waySplit.Hit()
	u.file.refs++
	*u.pieces++
	rest := *u
	u.pages[1] = u.pages[0] + share
	rest.pages[0] = u.pages[1]
	q.units = slices.Insert(q.units, 0, &rest)
}
