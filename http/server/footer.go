package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/errs"
)

// respondWithFooter repeats the trailers of a complete result in its body, where no proxy drops them.
func (s *Server) respondWithFooter(rt route, state *requestState, r *http.Request) error {
	r.Header.Del("Accept-Encoding") // a proxy may have added it, and would then fail to decode the footer
	if err := s.respondMetered(rt, state, r); err != nil {
		writeErrorFooter(state, r, err)
		return err
	}

	all := state.Header().Clone()
	promoteTrailers(all)
	plainStream := all.Get("Content-Length") == "" && all.Get("Content-Encoding") == ""
	if !plainStream || state.status > http.StatusOK || all.Get(api.StatusTrailer) == "" {
		return nil
	}

	footer := http.Header{}
	for _, name := range []string{api.StatusTrailer, api.RowsTrailer, api.BytesScannedTrailer, api.WarningHeader} {
		footer[name] = all[name]
	}
	state.extendDeadline()
	// It is framing, so it does not count among the bytes of the result.
	_, err := state.ResponseWriter.Write(append(api.FooterMark(r.Header), api.MustMarshal(footer)...))
	return err
}

// writeErrorFooter says why a stream of rows is about to break off, which would otherwise look like a network's fault.
func writeErrorFooter(state *requestState, r *http.Request, err error) {
	e, header := errs.As(err), state.Header()
	plainStream := header.Get("Content-Length") == "" && header.Get("Content-Encoding") == ""
	if e == nil || !plainStream || state.status != http.StatusOK {
		return
	}
	footer := api.MustMarshal(http.Header{api.ErrorFooter: {e.Code}})
	if _, err := state.ResponseWriter.Write(append(api.FooterMark(r.Header), footer...)); err == nil {
		_ = http.NewResponseController(state.ResponseWriter).Flush() // the reader may be gone
	}
}
