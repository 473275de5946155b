package usage

import "sync"

// maxCachedCharges bounds a chargeCache to about 20 MB.
const maxCachedCharges = 1 << 16

// charge is what a row takes from a budget.
type charge struct {
	body     string // of the row
	bytes    int64
	withheld bool
}

// chargeCache spares each reservation the decoding of a month's rows, of which every node writes one a day. The zero
// value is ready for concurrent use.
type chargeCache struct {
	mu     sync.Mutex
	byName map[string]charge
}

func (c *chargeCache) of(name, body string) (charge, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.byName[name]; known.body == body {
		return known, nil
	}

	if c.byName == nil || len(c.byName) >= maxCachedCharges {
		c.byName = map[string]charge{}
	}
	row, err := decodeRow(name, body)
	if err != nil {
		return charge{}, err
	}
	c.byName[name] = charge{body, row.Scanned + row.Reserved, row.Withheld}
	return c.byName[name], nil
}
