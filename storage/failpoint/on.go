//go:build failpoint

package failpoint

import (
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

// stepVariable selects the failpoint: NAME, or NAME:N for its Nth hit. afterVariable optionally names a file; hits are
// ignored until it exists, so that a test can do its setup in the same process.
const (
	stepVariable  = "ASSAY_FAILPOINT"
	afterVariable = "ASSAY_FAILPOINT_AFTER"
)

type trigger struct {
	name, after string
	hit         int64
}

// armed is the failpoint that the environment selects.
var armed = sync.OnceValue(func() (w trigger) {
	name, n, counted := strings.Cut(os.Getenv(stepVariable), ":")
	w.name, w.after, w.hit = name, os.Getenv(afterVariable), 1
	if counted {
		var err error
		if w.hit, err = strconv.ParseInt(n, 10, 64); err != nil {
			panic(stepVariable + ": " + err.Error())
		}
	}
	return w
})

var hits atomic.Int64

// Hit kills the process if this is the selected hit of the selected failpoint.
func Hit(name string) {
	w := armed()
	if name != w.name {
		return
	}
	if _, err := os.Stat(w.after); w.after != "" && err != nil {
		return
	}
	if hits.Add(1) != w.hit {
		return
	}

	if self, err := os.FindProcess(os.Getpid()); err != nil || self.Kill() != nil {
		panic("BUG: failpoint: the process cannot kill itself")
	}
	select {} // the caller must not proceed while the signal is delivered
}
