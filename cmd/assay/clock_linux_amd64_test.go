package main

import (
	"bytes"
	"debug/elf"
	bits "encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// clockVariable names an 8-byte file with a server's clock offset in seconds, which may change at any time.
const clockVariable = "ASSAY_TEST_CLOCK"

// installFakeClock offsets this process's clock if clockVariable is set. Go reads the time through the vDSO, so neither
// LD_PRELOAD nor a time namespace works, but a process can patch its own vDSO.
func installFakeClock() error {
	name := os.Getenv(clockVariable)
	if name == "" {
		return nil
	}

	f, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()

	ahead, err := unix.Mmap(int(f.Fd()), 0, 8, unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return fmt.Errorf("map %s: %w", name, err)
	}

	at, err := clockFunction()
	if err != nil {
		return err
	}

	memory, err := os.OpenFile("/proc/self/mem", os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer memory.Close()
	_, err = memory.WriteAt(clockCode(uintptr(unsafe.Pointer(&ahead[0]))), at)
	return err
}

// clockCode returns machine code for clock_gettime(clock in EDI, *timespec in RSI) that makes the system call and adds
// the offset stored at an address.
func clockCode(seconds uintptr) []byte {
	code := []byte{
		0xb8, 228, 0, 0, 0, // mov eax, SYS_clock_gettime
		0x0f, 0x05, // syscall
		0x85, 0xff, // test edi, edi
		0x75, 16, // jnz the end: only clock 0 is the time of day
		0x48, 0xb9, // mov rcx, seconds
	}
	code = bits.LittleEndian.AppendUint64(code, uint64(seconds))
	return append(code,
		0x48, 0x8b, 0x09, // mov rcx, [rcx]
		0x48, 0x01, 0x0e, // add [rsi], rcx
		0xc3, // ret
	)
}

// clockFunction finds __vdso_clock_gettime in this process.
func clockFunction() (int64, error) {
	maps, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return 0, err
	}

	for line := range strings.Lines(string(maps)) {
		var from, to int64
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err != nil || !strings.Contains(line, "[vdso]") {
			continue
		}

		memory, err := os.Open("/proc/self/mem")
		if err != nil {
			return 0, err
		}
		defer memory.Close()

		image := make([]byte, to-from)
		if _, err := memory.ReadAt(image, from); err != nil {
			return 0, err
		}

		f, err := elf.NewFile(bytes.NewReader(image))
		if err != nil {
			return 0, err
		}

		symbols, err := f.DynamicSymbols()
		if err != nil {
			return 0, err
		}

		for _, s := range symbols {
			if s.Name == "__vdso_clock_gettime" {
				return from + int64(s.Value), nil
			}
		}
	}
	return 0, errors.New("clock_gettime not found in the vDSO")
}

// fakeClocks reports whether this platform supports per-server clocks.
const fakeClocks = true

// fakeClock controls the clock of one server.
type fakeClock struct{ name string }

func newFakeClock(t testing.TB, name string) fakeClock {
	t.Helper()
	w := fakeClock{name}
	w.set(t, 0)
	return w
}

// environment returns the variables that make a server use the clock.
func (w fakeClock) environment() string { return clockVariable + "=" + w.name }

// set sets the offset from the real time.
func (w fakeClock) set(t testing.TB, ahead time.Duration) {
	t.Helper()
	f, err := os.OpenFile(w.name, os.O_CREATE|os.O_WRONLY, 0o600) // in place: the server has it mapped
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt(bits.LittleEndian.AppendUint64(nil, uint64(ahead/time.Second)), 0); err != nil {
		t.Fatal(err)
	}
}
