package txn

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
)

// OutcomeTimeout is how long to look for a commit whose outcome is unknown.
const OutcomeTimeout = 10 * time.Second

const outcomePollInterval = 20 * time.Millisecond

// tookEffect reports whether a commit that has ended with err is in the catalog all the same, because only its reply
// was lost. If the outcome is unknown it waits for a while, even if the request was canceled.
func tookEffect(err error, isCommitted func() bool) bool {
	e := errs.As(err)
	isRefusal := e != nil && !slices.Contains([]errs.Kind{errs.Unavailable, errs.Timeout, errs.Canceled}, e.Kind)
	if isRefusal {
		return false
	}

	mayStillArrive := errcode.Is(err, errcode.OutcomeUnknown)
	for deadline := time.Now().Add(OutcomeTimeout); !isCommitted(); time.Sleep(outcomePollInterval) {
		if !mayStillArrive || time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// IsCutOff reports whether ctx was canceled because this node has lost the cluster's quorum.
func IsCutOff(ctx context.Context) bool {
	return errcode.Is(context.Cause(ctx), errcode.NoLeader)
}
