package client

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
)

// servers is a failover list of node addresses.
type servers struct {
	all []string
	at  atomic.Uint32
}

// parseServers reads one address or several, separated by commas.
func parseServers(text string) (*servers, error) {
	s := &servers{}
	for _, base := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		u, err := url.Parse(base)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return nil, fmt.Errorf("%q is not a server URL such as http://127.0.0.1:8080", base)
		}
		s.all = append(s.all, strings.TrimRight(u.String(), "/"))
	}
	if len(s.all) == 0 {
		return nil, errors.New("a server URL such as http://127.0.0.1:8080 is required")
	}
	return s, nil
}

func (s *servers) current() (at uint32, base string) {
	at = s.at.Load()
	return at, s.all[int(at)%len(s.all)]
}

// failOver advances to the next server, unless another request already has.
func (s *servers) failOver(at uint32) { s.at.CompareAndSwap(at, at+1) }

// send sends a request to the current server. If that is down and a retry is safe, it tries the others.
func (c *Client) send(req *http.Request) (*http.Response, error) {
	path := strings.TrimPrefix(req.URL.String(), c.base)
	for tries := len(c.servers.all); ; {
		at, base := c.servers.current()
		u, err := url.Parse(base + path)
		if err != nil {
			return nil, fmt.Errorf("build request: %w", err)
		}

		req.URL, req.Host = u, ""
		resp, err := c.sendOnce(req, base)
		if err == nil || !shouldFailOver(err) {
			return resp, err
		}

		c.servers.failOver(at)
		if tries--; tries == 0 || !safeToRetry(req, err) {
			return nil, err
		}
		if req.GetBody != nil {
			if req.Body, err = req.GetBody(); err != nil {
				return nil, fmt.Errorf("send the request again: %w", err)
			}
		}
	}
}

// shouldFailOver reports whether later requests should go to another server.
func shouldFailOver(err error) bool {
	var down *Unreachable
	var p *Problem
	return errors.As(err, &down) || errors.As(err, &p) && isDraining(p)
}

// isDraining reports whether a node refused a request without processing it because it is shutting down.
func isDraining(p *Problem) bool {
	return p.Status == http.StatusServiceUnavailable && p.Code == "draining"
}

// safeToRetry reports whether a failed request is read-only or was never processed.
func safeToRetry(req *http.Request, err error) bool {
	if req.Body != nil && req.Body != http.NoBody && req.GetBody == nil {
		return false // the body cannot be replayed
	}
	if req.Method == http.MethodGet || req.Method == http.MethodHead || req.Method == http.MethodOptions {
		return true
	}
	var p *Problem
	var op *net.OpError
	return errors.As(err, &p) || errors.As(err, &op) && op.Op == "dial"
}
