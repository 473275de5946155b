package studycmd

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/assaydb/assay/cmd/assay/internal/cli"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/node/study"
)

// callAsJob is call for work that may take long. out may be nil.
func (r run) callAsJob(method, path string, in, out any) error {
	id, err := r.client.CallOrStart(r.ctx, method, path, in, out)
	if id == "" || err != nil {
		return err
	}

	end, err := r.follow(id)
	switch {
	case err != nil:
		return fmt.Errorf("wait for job %s, which goes on: %w", id, err)
	case end.Error != nil:
		return end.Error
	case out == nil:
		return nil
	case len(end.Result) == 0:
		return fmt.Errorf("job %s has succeeded, but its result is no longer available; run the command again", id)
	}
	return json.Unmarshal(end.Result, out)
}

// follow waits for a job. It says nothing of one that ends soon.
func (r run) follow(id string) (*client.Job, error) {
	soon, cancel := context.WithTimeout(r.ctx, cli.ProgressEvery)
	defer cancel()
	end, err := r.client.Follow(soon, id, func(*client.Job) {})
	if err == nil || soon.Err() == nil || r.ctx.Err() != nil {
		return end, err
	}

	fmt.Fprintf(r.Err, "job %s started; it goes on if you stop waiting\n", id)
	return r.client.Follow(r.ctx, id, cli.ShowProgress(r.Terminal, 0))
}

// changeAsJob takes a step of a study, and returns the study afterwards.
func (r run) changeAsJob(step string, body any) (v study.View, err error) {
	if err = r.callAsJob(http.MethodPost, r.path("studies", step), body, nil); err == nil {
		err = r.call(http.MethodGet, r.path("studies"), nil, &v)
	}
	return v, err
}
