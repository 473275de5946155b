package share

import (
	"context"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

const versionPath = "/share/command-version"

// Self returns this node's ID.
func (c *Client) Self() string { return c.self }

// CommandVersion returns the latest catalog command version that a node can apply. It is 0 for releases that predate
// this call.
func (c *Client) CommandVersion(ctx context.Context, node string) (version int, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, versionPath, nil)
	if err != nil {
		return 0, err
	}

	resp, err := c.to.Call(ctx, node, r)
	if errs.Is(err, errs.NotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	_, err = fmt.Fscan(resp.Body, &version)
	return version, err
}

func serveVersion(w http.ResponseWriter, _ *http.Request) error {
	_, err := fmt.Fprintln(w, catalog.CommandVersion())
	return err
}
