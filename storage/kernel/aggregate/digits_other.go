//go:build !amd64

package aggregate

var haveSIMD = false

// Without vector kernels, places.add takes every term.

func (*places) addScattered([]digitSums, []int32, terms) (done int, full bool) { return 0, false }
func (*places) addRun(*digitSums, terms) (done int)                            { return 0 }
