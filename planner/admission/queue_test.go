package admission_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/planner/admission"
)

var errBusy = errors.New("busy")

func newQueue(running, waiting int) *admission.Queue {
	return admission.New(admission.Limits{
		Running: running, Waiting: waiting, Wait: time.Second, Busy: func() error { return errBusy },
	})
}

// A tenant with one waiter runs second, not last, behind a tenant with many.
func TestFair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1, 10)
		first, err := q.Acquire(t.Context(), "a", false)
		if err != nil {
			t.Fatal(err)
		}

		order := make(chan string, 10)
		for _, tenant := range []string{"a", "a", "a", "b"} {
			go func() {
				x, err := q.Acquire(t.Context(), tenant, false)
				if err != nil {
					t.Error(err)
					return
				}
				order <- tenant
				x.Release()
			}()
			synctest.Wait()
		}

		if n := q.Waiting(); n != 4 {
			t.Errorf("%d are waiting, want 4", n)
		}
		first.Release()
		synctest.Wait()
		close(order)
		var got []string
		for tenant := range order {
			got = append(got, tenant)
		}

		if !slices.Equal(got, []string{"a", "b", "a", "a"}) {
			t.Errorf("permits went to %q", got)
		}
	})
}

// Short work uses the reserved permits even while long work is queued.
func TestShortWorkIsReserved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(4, 10)
		var long []*admission.Permit
		for range 3 {
			x, err := q.Acquire(t.Context(), "a", false)
			if err != nil {
				t.Fatal(err)
			}
			long = append(long, x)
		}

		if _, err := q.Acquire(t.Context(), "b", false); !errors.Is(err, errBusy) {
			t.Errorf("a fourth long one got %v", err)
		}

		waits := make(chan error)
		go func() {
			x, err := q.Acquire(t.Context(), "a", false)
			if err == nil {
				x.Release()
			}
			waits <- err
		}()

		synctest.Wait()
		x, err := q.Acquire(t.Context(), "b", true)
		if err != nil {
			t.Fatalf("a short one waits behind long ones: %v", err)
		}

		x.Release()
		x.Release()
		for _, x := range long {
			x.Release()
		}

		if err := <-waits; err != nil {
			t.Error(err)
		}
	})
}

// The queue refuses by length and by time, and grants nothing to a canceled waiter.
func TestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1, 1)
		x, err := q.Acquire(t.Context(), "a", true)
		if err != nil {
			t.Fatal(err)
		}

		ctx, cancel := context.WithCancel(t.Context())
		gone := make(chan error)
		go func() { _, err := q.Acquire(ctx, "a", true); gone <- err }()

		synctest.Wait()
		begin := time.Now()
		if _, err := q.Acquire(t.Context(), "b", true); !errors.Is(err, errBusy) || time.Since(begin) > 0 {
			t.Errorf("past the queue: %v after %s", err, time.Since(begin))
		}

		cancel()
		if err := <-gone; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		if _, err := q.Acquire(t.Context(), "b", true); !errors.Is(err, errBusy) || time.Since(begin) != time.Second {
			t.Errorf("past the time: %v after %s", err, time.Since(begin))
		}

		x.Release()
		if err := x.Reacquire(t.Context()); err != nil {
			t.Error(err)
		}

		x.Release()
		y, err := q.Acquire(t.Context(), "b", true)
		if err != nil {
			t.Fatal(err)
		}
		y.Release()
	})
}

func TestFullQueueRefusesFromTheLongest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(1, 4)
		first, err := q.Acquire(t.Context(), "a", false)
		if err != nil {
			t.Fatal(err)
		}

		tenants := []string{"a", "a", "a", "a", "b", "b", "b", "a"}
		refused := make([]bool, len(tenants))
		for i, tenant := range tenants {
			go func() {
				permit, err := q.Acquire(t.Context(), tenant, false)
				refused[i] = errors.Is(err, errBusy)
				permit.Release()
			}()
			synctest.Wait()
		}

		first.Release()
		synctest.Wait()
		if want := []bool{false, false, true, true, false, false, true, true}; !slices.Equal(refused, want) {
			t.Errorf("refused %v, want %v", refused, want)
		}
	})
}

func TestLongWorkDoesNotStarveBehindAnotherTenant(t *testing.T) {
	q := admission.New(admission.Limits{Running: 4})
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	for i, tenant := range []string{"a", "a", "a", "a", "b", "b"} {
		if admitted := q.Pending(tenant).Reacquire(impatient) == nil; admitted != (i < 3 || i == 4) {
			t.Errorf("permit %d, for %s: admitted is %t", i, tenant, admitted)
		}
	}
}
