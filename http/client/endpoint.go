package client

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/jsontypes/saved"
)

func endpointPath(name string) string { return "/v1/endpoints/" + url.PathEscape(name) }

// Endpoints lists the endpoints that the caller may run.
func (c *Client) Endpoints(ctx context.Context) ([]api.Endpoint, error) {
	return List[api.Endpoint](ctx, c, "/v1/endpoints")
}

// Endpoint returns the definition of an endpoint.
func (c *Client) Endpoint(ctx context.Context, name string) (e api.Endpoint, err error) {
	err = c.Call(ctx, http.MethodGet, endpointPath(name), nil, &e)
	return e, err
}

// PutEndpoint creates or replaces an endpoint. One that exists keeps its owner.
func (c *Client) PutEndpoint(ctx context.Context, name string, body saved.Endpoint) (e api.Endpoint, err error) {
	err = c.Call(ctx, http.MethodPut, endpointPath(name), body, &e)
	return e, err
}

// DeleteEndpoint removes an endpoint and its grants.
func (c *Client) DeleteEndpoint(ctx context.Context, name string) error {
	return c.Call(ctx, http.MethodDelete, endpointPath(name), nil, nil)
}

// EndpointCall is one run of an endpoint.
type EndpointCall struct {
	Name   string
	Format string              // as in Statement; default json
	Params map[string][]string // one value each, or several for a list
	ETag   string              // of an earlier result, which is not sent again if it is still current
}

// EndpointResult is the metadata of an endpoint's result.
type EndpointResult struct {
	Summary
	ETag        string
	NotModified bool // nothing was written
}

// RunEndpoint streams the result of an endpoint to w. It may fail after writing part of it.
func (c *Client) RunEndpoint(ctx context.Context, call EndpointCall, w io.Writer) (*EndpointResult, error) {
	values := url.Values{}
	for name, list := range call.Params {
		values["param_"+name] = list
	}
	path := "/v1/q/" + url.PathEscape(call.Name+"."+cmp.Or(call.Format, "json"))
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+path+"?"+values.Encode(), nil)
	if err != nil {
		return nil, fmt.Errorf("build request: %w", err)
	}
	if call.ETag != "" {
		req.Header.Set("If-None-Match", call.ETag)
	}

	askForFooter(req)
	resp, err := c.do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	same := resp.StatusCode == http.StatusNotModified
	sum, err := copyResult(ctx, w, resp, !same)
	if err != nil {
		return nil, err
	}
	return &EndpointResult{Summary: *sum, ETag: resp.Header.Get("ETag"), NotModified: same}, nil
}
