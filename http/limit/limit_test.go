package limit_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/http/limit"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func TestSemaphoreRefusesWhenFull(t *testing.T) {
	s := limit.NewSemaphore("loads", 1, 500*time.Millisecond) // a busy machine may pause for less
	release, err := s.Acquire(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Acquire(context.Background()); !errs.Is(err, errs.Busy) {
		t.Errorf("second caller: %v, want Busy", err)
	}

	release()
	if release, err = s.Acquire(context.Background()); err != nil {
		t.Errorf("after leave: %v", err)
	}

	release()
	if s.Running() != 0 {
		t.Errorf("%d running", s.Running())
	}
}

func TestListenerLimitsConnections(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Skip("no loopback network:", err)
	}

	l := limit.Listener(inner, 1)
	accepted := make(chan net.Conn)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				close(accepted)
				return
			}
			accepted <- c
		}
	}()

	for range 2 {
		c, err := net.Dial("tcp", inner.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}

	first := <-accepted
	select {
	case <-accepted:
		t.Fatal("a second connection was accepted beside the first")
	case <-time.After(20 * time.Millisecond):
	}

	first.Close()
	second := <-accepted
	second.Close()
	second.Close() // a second Close must not release another permit
	if err := l.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
		t.Error(err)
	}
	if _, open := <-accepted; open {
		t.Error("accepted after Close")
	}
}

func TestSemaphoreKeepsRoomForOtherUsers(t *testing.T) {
	for user, share := range map[string]int{"H1": 2, "": 4} {
		synctest.Test(t, func(t *testing.T) {
			s := limit.NewSemaphore("loads", 4, time.Second)
			var loaded atomic.Int32
			load := func(user string) {
				if release, err := s.Acquire(access.WithPrincipal(t.Context(), access.Principal{UserID: user})); err == nil {
					time.Sleep(time.Minute)
					loaded.Add(1)
					release()
				}
			}
			for range 6 {
				go load(user)
			}
			synctest.Wait()
			if s.Running() != share {
				t.Errorf("user %q runs %d loads, want %d", user, s.Running(), share)
			}

			want := int32(4) // as many as there are slots get their turn
			if user != "" {
				want++
			}
			go load("H2")
			time.Sleep(time.Hour)
			if loaded.Load() != want || s.Running() != 0 {
				t.Errorf("beside user %q: %d loaded, want %d; %d still run", user, loaded.Load(), want, s.Running())
			}
		})
	}
}
