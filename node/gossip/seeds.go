package gossip

import (
	"bytes"
	"context"
	"net"
	"os"
	"strconv"
	"strings"
)

// maxSeeds bounds the join list in case of a bad file or DNS response.
const maxSeeds = 1000

// resolveSeeds expands Config.Join to addresses, without caching.
func (g *Gossip) resolveSeeds(ctx context.Context) []string {
	var out []string
	for _, item := range g.cfg.Join {
		names := []string{item}
		if file, ok := strings.CutPrefix(item, "@"); ok {
			text, err := os.ReadFile(file)
			if err != nil {
				g.log.Warn("cannot read the list of nodes to join", "error", err)
				continue
			}
			names = parseJoinFile(text)
		}
		for _, name := range names {
			out = append(out, g.lookUp(ctx, name)...)
		}
	}
	return out[:min(len(out), maxSeeds)]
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
func (g *Gossip) lookUp(ctx context.Context, name string) []string {
	host, port := splitJoin(name)
	ctx, cancel := context.WithTimeout(ctx, 5*g.cfg.ProbeInterval)
	defer cancel()

	found, err := net.DefaultResolver.LookupHost(ctx, host)
	if err != nil {
		if ctx.Err() == nil {
			g.log.Warn("cannot resolve a join address", "name", name, "error", err)
		}
		return nil
	}

	for i := range found {
		found[i] = net.JoinHostPort(found[i], port)
	}
	return found
}
