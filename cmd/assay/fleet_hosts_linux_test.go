package main

import (
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/sys/unix"
)

// hosts is a private network for peer traffic: a bridge, and a network namespace per node.
type hosts struct{ name string }

// newHosts creates the bridge, or skips the test if that is not permitted.
func newHosts(t testing.TB) *hosts {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("hosts of their own need root")
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip("hosts of their own need the command ip (Debian: iproute2)")
	}

	h := &hosts{fmt.Sprintf("assay%d-%04x-", os.Getpid(), crc32.ChecksumIEEE([]byte(t.Name()))&0xffff)}
	if out, err := exec.Command("ip", "netns", "add", h.name+"0").CombinedOutput(); err != nil {
		t.Skipf("no network of its own here: %v %s", err, out)
	}
	t.Cleanup(func() { _ = exec.Command("ip", "netns", "del", h.name+"0").Run() })
	h.ip(t, "-n", h.name+"0", "link", "add", "switch", "type", "bridge")
	h.ip(t, "-n", h.name+"0", "link", "set", "switch", "up")
	return h
}

func (h *hosts) ip(t testing.TB, args ...string) {
	t.Helper()
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		t.Errorf("ip %v: %v %s", args, err, out)
	}
}

func hostIP(number int) string { return fmt.Sprintf("10.77.0.%d", number) }

// add makes the host of a node.
func (h *hosts) add(t testing.TB, number int) (ip string) {
	t.Helper()
	own, port := fmt.Sprint(h.name, number), fmt.Sprint("port", number)
	h.ip(t, "netns", "add", own)
	t.Cleanup(func() { _ = exec.Command("ip", "netns", "del", own).Run() })
	h.ip(t, "-n", own, "link", "set", "lo", "up")
	h.ip(t, "link", "add", "cable", "netns", own, "type", "veth", "peer", "name", port, "netns", h.name+"0")
	h.ip(t, "-n", h.name+"0", "link", "set", port, "master", "switch", "up")
	h.ip(t, "-n", own, "addr", "add", hostIP(number)+"/24", "dev", "cable")
	h.ip(t, "-n", own, "link", "set", "cable", "up")
	return hostIP(number)
}

// inside wraps a command to run in a node's namespace. Unlike ip netns exec, it does not pin mounted file systems.
func (h *hosts) inside(number int, args []string) []string {
	return append([]string{"nsenter", fmt.Sprint("--net=/run/netns/", h.name, number)}, args...)
}

// blackhole silently drops traffic from one node to another by giving the sender a wrong MAC address.
func (h *hosts) blackhole(t testing.TB, from, to int) {
	h.ip(t, "-n", fmt.Sprint(h.name, from), "neigh", "replace", hostIP(to),
		"lladdr", "02:00:00:00:00:99", "dev", "cable", "nud", "permanent")
}

// heal undoes blackhole.
func (h *hosts) heal(t testing.TB, from, to int) {
	h.ip(t, "-n", fmt.Sprint(h.name, from), "neigh", "del", hostIP(to), "dev", "cable")
}

// unplug takes a node off the switch, plug puts it back.
func (h *hosts) unplug(t testing.TB, number int) {
	h.ip(t, "-n", h.name+"0", "link", "set", fmt.Sprint("port", number), "down")
}

func (h *hosts) plug(t testing.TB, number int) {
	h.ip(t, "-n", h.name+"0", "link", "set", fmt.Sprint("port", number), "up")
}

// proxy returns a local address that forwards to a node's loopback, regardless of partitions.
func (h *hosts) proxy(t testing.TB, number int, address string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go h.pass(c, number, address)
		}
	}()
	return "http://" + l.Addr().String()
}

func (h *hosts) pass(c net.Conn, number int, address string) {
	defer c.Close()
	in, err := h.dial(number, address)
	if err != nil {
		return
	}
	defer in.Close()

	var one sync.Once
	over := func() { one.Do(func() { c.Close(); in.Close() }) }
	go func() {
		_, _ = io.Copy(in, c) // either side may close at any time
		over()
	}()
	_, _ = io.Copy(c, in)
	over()
}

// dial connects from inside a node's namespace. The locked thread exits with its goroutine.
func (h *hosts) dial(number int, address string) (c net.Conn, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread()
		var ns *os.File
		if ns, err = os.Open(fmt.Sprint("/run/netns/", h.name, number)); err != nil {
			return
		}
		defer ns.Close()
		if err = unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err == nil {
			c, err = net.Dial("tcp", address)
		}
	}()
	<-done
	return c, err
}
