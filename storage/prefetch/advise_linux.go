package prefetch

import "golang.org/x/sys/unix"

// adviceBytes is small because Linux cuts each advice to the larger of the device's read-ahead and request sizes.
const adviceBytes = 256 << 10

func advise(fd uintptr, r Range) {
	for at := r.Offset; at < r.end(); at += adviceBytes {
		_ = unix.Fadvise(int(fd), at, min(adviceBytes, r.end()-at), unix.FADV_WILLNEED) // only a hint
	}
}
