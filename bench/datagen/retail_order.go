package datagen

import "time"

// order is one order with its lines.
type order struct {
	key, customer, clerk int64
	day                  int // days since 1992-01-01
	priority             string
	comment              string
	lines                []line
}

// line is one line of an order; money is in cents.
type line struct {
	part, supplier, quantity, price int64
	discount, tax                   int64 // percent
	shipped, committed, received    int   // days since 1992-01-01
	returned, status                string
	instruct, mode, comment         string
}

var (
	priorities   = []string{"1-URGENT", "2-HIGH", "3-MEDIUM", "4-NOT SPECIFIED", "5-LOW"}
	instructions = []string{"DELIVER IN PERSON", "COLLECT COD", "NONE", "TAKE BACK RETURN"}
	modes        = []string{"REG AIR", "AIR", "RAIL", "SHIP", "TRUCK", "MAIL", "FOB"}
	returned     = []string{"R", "A"}
)

// lastOrderDay leaves room for the days until the last receipt.
const lastOrderDay = 2557 - 151 - 1

// today is 1995-06-17, the cutoff between closed and open line items.
var today = int(
	time.Date(1995, 6, 17, 0, 0, 0, 0, time.UTC).Sub(time.Date(1992, 1, 1, 0, 0, 0, 0, time.UTC)).Hours() / 24)

func (r *Retail) linesOf(i int64) int { return int(mix(r.seed^mix(uint64(i)))%7) + 1 }

// order makes the i-th order. Of 32 order numbers in a row 8 are used, and a third of the customers never orders.
func (r *Retail) order(i int64) *order {
	d := r.rowSampler("orders", i)
	o := &order{
		key:      i/8*32 + i%8 + 1,
		customer: d.between(1, r.customers),
		clerk:    d.between(1, r.clerks),
		day:      int(d.below(lastOrderDay + 1)),
		priority: d.oneOf(priorities),
		comment:  r.text.excerpt(d, 19, 78),
		lines:    make([]line, r.linesOf(i)),
	}
	for o.customer%3 == 0 {
		o.customer = d.between(1, r.customers)
	}

	for l := range o.lines {
		o.lines[l] = r.line(d, o.day)
	}
	return o
}

func (r *Retail) line(d sampler, ordered int) line {
	l := line{
		part:     d.between(1, r.parts),
		quantity: d.between(1, 50),
		discount: d.between(0, 10),
		tax:      d.between(0, 8),
		returned: "N",
		status:   "O",
		instruct: d.oneOf(instructions),
		mode:     d.oneOf(modes),
		comment:  r.text.excerpt(d, 10, 43),
	}
	l.supplier, l.price = r.supplierOf(l.part, d.between(0, 3)), l.quantity*retailPrice(l.part)
	l.shipped, l.committed = ordered+int(d.between(1, 121)), ordered+int(d.between(30, 90))
	l.received = l.shipped + int(d.between(1, 30))
	if l.received <= today {
		l.returned = d.oneOf(returned)
	}

	if l.shipped <= today {
		l.status = "F"
	}
	return l
}

// supplierOf is the k-th of the four suppliers of a part.
func (r *Retail) supplierOf(part, k int64) int64 {
	return (part+k*(r.suppliers/4+(part-1)/r.suppliers))%r.suppliers + 1
}

// retailPrice is what a part costs, in cents.
func retailPrice(part int64) int64 { return 90_000 + part/10%20_001 + 100*(part%1_000) }

// total is the price of all lines with discounts and taxes, in cents.
func (o *order) total() int64 {
	sum := int64(0)
	for _, l := range o.lines {
		sum += (l.price*(100-l.discount)*(100+l.tax) + 5_000) / 10_000
	}
	return sum
}

// status is F when all lines are closed, O when none is, else P.
func (o *order) status() string {
	open := 0
	for _, l := range o.lines {
		if l.status == "O" {
			open++
		}
	}

	switch open {
	case 0:
		return "F"
	case len(o.lines):
		return "O"
	}
	return "P"
}
