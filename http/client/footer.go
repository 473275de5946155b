package client

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"

	"github.com/assaydb/assay/http/api"
)

func askForFooter(req *http.Request) { req.Header.Set(api.FooterHeader, rand.Text()) }

// footerSplitter passes a result on, and keeps what follows it. See api.FooterHeader.
type footerSplitter struct {
	result io.Writer
	mark   []byte
	kept   []byte // the start of what may be the mark, or the mark and the footer
}

func (s *footerSplitter) Write(p []byte) (int, error) {
	data := p
	if len(s.kept) > 0 {
		s.kept = append(s.kept, p...)
		data = s.kept
	}

	end := bytes.Index(data, s.mark)
	if end < 0 { // the mark may begin here and end in the next write
		end = max(0, len(data)-len(s.mark))
		for !bytes.HasPrefix(s.mark, data[end:]) {
			end++
		}
	}
	if end > 0 {
		if _, err := s.result.Write(data[:end]); err != nil {
			return 0, err
		}
	}
	s.kept = append(s.kept[:0], data[end:]...)
	return len(p), nil
}

// finish returns the footer, or nil if the body had none.
func (s *footerSplitter) finish() (footer http.Header, err error) {
	if text, found := bytes.CutPrefix(s.kept, s.mark); found {
		err = json.Unmarshal(text, &footer)
	} else if len(s.kept) > 0 {
		_, err = s.result.Write(s.kept)
	}
	return footer, err
}

// errorCode returns the code with which a result that has broken off has failed, or "" if the node could not say.
func (s *footerSplitter) errorCode() string {
	var footer http.Header
	if text, found := bytes.CutPrefix(s.kept, s.mark); !found || json.Unmarshal(text, &footer) != nil {
		return ""
	}
	return footer.Get(api.ErrorFooter)
}
