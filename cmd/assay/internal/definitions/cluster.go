package definitions

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/client"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Server is a cluster or a scratch node.
type Server struct {
	Client *client.Client // of an administrator
	// Warn, if set, receives what the user should know.
	Warn func(text string)
	// Catalog returns the state of a scratch node.
	Catalog func() *catalog.Snapshot
}

// cluster is a Server during one run.
type cluster struct {
	Server
	me     api.Me
	owners map[string]api.Ownership // by kind and name

	// outside is set in a rehearsal. It keeps the definitions that name files, buckets or addresses, which the scratch
	// node must never touch.
	outside set
	// batch is set while a step collects its changes of access.
	batch *[]api.AccessChange
}

func (c *cluster) warnf(format string, args ...any) {
	if c.Warn != nil {
		c.Warn(fmt.Sprintf(format, args...))
	}
}

// patiently repeats a request that a limit on requests per second has refused.
func patiently(ctx context.Context, request func() error) error {
	const maxAttempts, maxPause = 10, 5 * time.Second
	for attempt := 1; ; attempt++ {
		err := request()
		p, ok := errors.AsType[*client.Problem](err)
		if !ok || p.Status != http.StatusTooManyRequests || p.RetryAfter > maxPause || attempt == maxAttempts {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(max(p.RetryAfter, time.Second)):
		}
	}
}

func (c *cluster) call(ctx context.Context, method, path string, in, out any) error {
	return patiently(ctx, func() error { return c.Client.Call(ctx, method, path, in, out) })
}

func (c *cluster) get(ctx context.Context, path string, out any) error {
	return c.call(ctx, http.MethodGet, path, nil, out)
}

func (c *cluster) put(ctx context.Context, path string, body any) error {
	return c.call(ctx, http.MethodPut, path, body, nil)
}

func (c *cluster) post(ctx context.Context, path string, body any) error {
	return c.call(ctx, http.MethodPost, path, body, nil)
}

func (c *cluster) delete(ctx context.Context, path string) error {
	return c.call(ctx, http.MethodDelete, path, nil, nil)
}

func list[T any](ctx context.Context, c *cluster, path string) (items []T, err error) {
	err = patiently(ctx, func() error {
		items, err = client.List[T](ctx, c.Client, path)
		return err
	})
	return items, err
}

// route returns the path below /v1 with these segments.
func route(segments ...string) string {
	path := "/v1"
	for _, s := range segments {
		path += "/" + url.PathEscape(s)
	}
	return path
}

func hasStatus(err error, status int) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && p.Status == status
}

// run executes a statement that changes something, and passes on its warnings.
func (c *cluster) run(ctx context.Context, st client.Statement) error {
	st.Format = "json"
	return patiently(ctx, func() error {
		summary, err := c.Client.Run(ctx, st, new(bytes.Buffer))
		if err == nil {
			for _, w := range summary.Warnings {
				c.warnf("%s", w)
			}
		}
		return err
	})
}

// runOn executes a statement with the quoted name of a table or view between two texts.
func (c *cluster) runOn(ctx context.Context, before, name, after string) error {
	_, quoted, err := c.resolve(ctx, name)
	if err != nil {
		return err
	}
	return c.run(ctx, client.Statement{SQL: before + " " + quoted + " " + after})
}

// resolve returns the database of a table and its name in SQL. A dot separates the two only after a database's name.
func (c *cluster) resolve(ctx context.Context, name string) (database, quoted string, _ error) {
	if database, local, ok := strings.Cut(name, "."); ok && database != "" {
		if err := c.get(ctx, route("databases", database), nil); !hasStatus(err, http.StatusNotFound) {
			return database, quote(database) + "." + quote(local), err
		}
	}
	return schema.DefaultDatabase, quote(schema.DefaultDatabase) + "." + quote(name), nil
}

func quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func quoteAll(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = quote(name)
	}
	return strings.Join(quoted, ", ")
}

// droppedOwner is no valid name of a user, so a definition that has it cannot be applied.
const droppedOwner = "dropped: choose another owner"

// ownerOf returns the member "owner" of a definition. Administrators all have the same rights and need none.
func (c *cluster) ownerOf(kind, name string) string {
	switch o, ok := c.owners[kind+"/"+name]; {
	case !ok || o.Administrator:
		return ""
	case o.Owner == "":
		return droppedOwner
	default:
		return o.Owner
	}
}

// forOwner returns the path that saves a definition for a user. Without one, a new definition is the administrator's
// and any other keeps its owner.
func forOwner(path, owner string) string {
	if owner == "" {
		return path
	}
	return path + "?owner=" + url.QueryEscape(owner)
}

// handOver changes just the owner of a definition, if its file names one.
func (c *cluster) handOver(ctx context.Context, d definition, owner string) error {
	if owner == "" {
		return nil
	}
	return patiently(ctx, func() error { return c.Client.SetOwner(ctx, d.kind(), d.label(), owner) })
}

// read returns all definitions of the cluster.
func (c *cluster) read(ctx context.Context) (set, error) {
	if err := c.get(ctx, "/v1/me", &c.me); err != nil {
		return nil, err
	}
	owners, err := list[api.Ownership](ctx, c, "/v1/owners")
	if hasStatus(err, http.StatusForbidden) {
		return nil, fmt.Errorf("only an administrator sees all definitions: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("list the owners of definitions: %w", err)
	}
	c.owners = map[string]api.Ownership{}
	for _, o := range owners {
		c.owners[o.Kind+"/"+o.Name] = o
	}

	found := set{}
	for _, read := range []func(context.Context, *cluster, set) error{
		readCluster, readDatabases, readTables, readFunctions, readViews, readEndpoints, readSchedules, readInboxes,
		readDashboards,
		readHospitals,
		readAccounts, readRules, // these look up the tables
		readPlatform, readSignInRules, readCohorts, readStudies,
	} {
		if err := read(ctx, c, found); err != nil {
			return nil, err
		}
	}
	for key, o := range c.outside {
		if _, isSchedule := o.definition.(*schedule); !isSchedule {
			found[key] = o
		}
	}
	nameZones(found)
	return found, nil
}

// setting returns the value of a node's setting.
func (c *cluster) setting(ctx context.Context, name string) (string, error) {
	var config struct {
		Settings []struct{ Name, Value string }
	}
	err := c.get(ctx, "/v1/config", &config)
	for _, s := range config.Settings {
		if s.Name == name {
			return s.Value, nil
		}
	}
	return "", err
}

// need checks that the operator has turned something on.
func (c *cluster) need(ctx context.Context, setting, purpose string) error {
	value, err := c.setting(ctx, setting)
	if err == nil && value == "" {
		return fmt.Errorf("the nodes need the setting %s for %s", setting, purpose)
	}
	return err
}
