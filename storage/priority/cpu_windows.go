package priority

import (
	"time"

	"golang.org/x/sys/windows"
)

// ProcessCPU returns the CPU time that this process has used, or 0 if that is unknown.
func ProcessCPU() (total time.Duration) {
	var created, exited, kernel, user windows.Filetime
	if windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user) != nil {
		return 0
	}
	const tick = 100 * time.Nanosecond
	for _, t := range []windows.Filetime{kernel, user} {
		total += time.Duration(int64(t.HighDateTime)<<32|int64(t.LowDateTime)) * tick
	}
	return total
}
