package gossip

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxSeeds bounds the join list in case of a bad file or DNS response.
const maxSeeds = 1000

// seedList expands Config.Join, without caching.
type seedList struct {
	items   []string
	timeout time.Duration // of one DNS lookup
	log     *slog.Logger
}

func (g *Gossip) seeds() seedList { return seedList{g.cfg.Join, 5 * g.cfg.ProbeInterval, g.log} }

// resolveSeeds returns the addresses of all seeds.
func (g *Gossip) resolveSeeds(ctx context.Context) (out []string) {
	for _, name := range g.seeds().names() {
		out = append(out, g.seeds().lookUp(ctx, name)...)
	}
	return out[:min(len(out), maxSeeds)]
}

// SilentSeeds returns the seeds that respond at none of their addresses.
func (g *Gossip) SilentSeeds(ctx context.Context) []string {
	return slices.DeleteFunc(g.seeds().names(), func(name string) bool {
		addresses := g.seeds().lookUp(ctx, name)
		if slices.ContainsFunc(addresses, g.roster.aliveAt) {
			return true
		}

		reached := map[string]bool{} // it may be an alias of a live node
		g.join(addresses, reached)
		return len(reached) > 0
	})
}

// names returns every HOST[:PORT], including those in files.
func (s seedList) names() (names []string) {
	for _, item := range s.items {
		if file, ok := strings.CutPrefix(item, "@"); !ok {
			names = append(names, item)
		} else if text, err := os.ReadFile(file); err != nil {
			s.log.Warn("cannot read the list of nodes to join", "error", err)
		} else {
			names = append(names, parseJoinFile(text)...)
		}
	}
	return names
}

// parseJoinFile parses one HOST[:PORT] per line; `#` starts a comment.
func parseJoinFile(text []byte) []string {
	var names []string
	for line := range bytes.Lines(text) {
		name, _, _ := strings.Cut(string(line), "#")
		if name = strings.TrimSpace(name); name != "" && len(names) < maxSeeds {
			names = append(names, name)
		}
	}
	return names
}

// splitJoin splits HOST[:PORT]. An IPv6 address without a port needs no brackets.
func splitJoin(name string) (host, port string) {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		return strings.Trim(name, "[]"), strconv.Itoa(DefaultPort)
	}
	return host, port
}

// lookUp returns all addresses of a name.
func (s seedList) lookUp(ctx context.Context, name string) []string {
	host, port := splitJoin(name)
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()

	found, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		if ctx.Err() == nil {
			s.log.Warn("cannot resolve a join address", "name", name, "error", err)
		}
		return nil
	}

	for i := range found {
		found[i] = net.JoinHostPort(found[i], port)
	}
	return found
}
