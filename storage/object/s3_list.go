package object

import (
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

// tokenMark distinguishes a continuation token from a key in a cursor.
const tokenMark = "\x00"

// List implements Store. It omits only the empty "folder/" objects that some tools create.
func (s *S3) List(ctx context.Context, prefix, cursor string) (Page, error) {
	in := &s3.ListObjectsV2Input{
		Bucket:       &s.bucket,
		Prefix:       aws.String(s.prefix + prefix),
		MaxKeys:      aws.Int32(pageKeys),
		EncodingType: types.EncodingTypeUrl, // XML cannot represent every key
	}
	if token, ok := strings.CutPrefix(cursor, tokenMark); ok {
		in.ContinuationToken = &token
	} else if cursor != "" {
		in.StartAfter = aws.String(s.prefix + cursor)
	}

	out, err := s.client.ListObjectsV2(ctx, in)
	if err != nil {
		return Page{}, s.wrapError("list", prefix, err)
	}

	page, err := s.decodePage(out)
	if err == nil && aws.ToBool(out.IsTruncated) && (page.Next == "" || page.Next == cursor) {
		err = errors.New("the server reports more objects, but the listing does not advance")
	}
	if err != nil {
		return Page{}, s.wrapError("list", prefix, err)
	}
	return page, nil
}

func (s *S3) decodePage(out *s3.ListObjectsV2Output) (page Page, err error) {
	var key string
	for _, o := range out.Contents {
		key = aws.ToString(o.Key)
		if out.EncodingType == types.EncodingTypeUrl {
			if key, err = url.QueryUnescape(key); err != nil {
				return Page{}, err
			}
		}

		size := aws.ToInt64(o.Size)
		folder := size == 0 && strings.HasSuffix(key, "/")
		if key = strings.TrimPrefix(key, s.prefix); !folder {
			page.Items = append(page.Items, Info{key, size, aws.ToTime(o.LastModified), aws.ToString(o.ETag)})
		}
	}

	switch token := aws.ToString(out.NextContinuationToken); {
	case !aws.ToBool(out.IsTruncated):
	case token != "":
		page.Next = tokenMark + token
	default:
		page.Next = key
	}
	return page, nil
}
