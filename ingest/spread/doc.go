// Package spread shares short computations of a load among the processors. Each call returns when its work is done,
// so the caller's buffers stay its own, and a panic reaches the caller. Work on few rows starts no goroutine.
package spread
