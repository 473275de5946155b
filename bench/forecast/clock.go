package forecast

import "container/heap"

// clock runs events in time order, breaking ties by insertion order. Times are in seconds.
type clock struct {
	now   float64
	queue events
	count int
}

type event struct {
	at     float64
	number int
	do     func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].number < e[j].number
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	old := *e
	last := old[len(old)-1]
	old[len(old)-1] = event{}
	*e = old[:len(old)-1]
	return last
}

// after schedules do.
func (c *clock) after(seconds float64, do func()) {
	c.count++
	heap.Push(&c.queue, event{c.now + max(seconds, 0), c.count, do})
}

// run processes events until none is left.
func (c *clock) run() {
	for len(c.queue) > 0 {
		e := heap.Pop(&c.queue).(event)
		c.now = e.at
		e.do()
	}
}
