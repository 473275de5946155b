//go:build !(linux && amd64)

package main

import (
	"testing"
	"time"
)

// fakeClocks reports whether this platform supports per-server clocks.
const fakeClocks = false

func installFakeClock() error { return nil }

// fakeClock is a no-op on this platform.
type fakeClock struct{}

func newFakeClock(testing.TB, string) fakeClock { return fakeClock{} }

func (fakeClock) environment() string { return "ASSAY_TEST_CLOCK=" }

func (fakeClock) set(testing.TB, time.Duration) {}
