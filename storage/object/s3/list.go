package s3

import (
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/assaydb/assay/storage/object"
)

// tokenMark distinguishes a continuation token from a key in a cursor.
const tokenMark = "\x00"

// List implements object.Store. It omits only the empty "folder/" objects that some tools create.
func (s *Store) List(ctx context.Context, prefix, cursor string) (object.Page, error) {
	in := &awss3.ListObjectsV2Input{
		Bucket:       &s.bucket,
		Prefix:       aws.String(s.prefix + prefix),
		MaxKeys:      aws.Int32(object.PageKeys),
		EncodingType: types.EncodingTypeUrl, // XML cannot represent every key
	}
	if token, ok := strings.CutPrefix(cursor, tokenMark); ok {
		in.ContinuationToken = &token
	} else if cursor != "" {
		in.StartAfter = aws.String(s.prefix + cursor)
	}

	out, err := s.client.ListObjectsV2(ctx, in)
	if err != nil {
		return object.Page{}, s.wrapError("list", prefix, err)
	}

	page, err := s.decodePage(out)
	if err == nil && aws.ToBool(out.IsTruncated) && (page.Next == "" || page.Next == cursor) {
		err = errors.New("the server reports more objects, but the listing does not advance")
	}
	if err != nil {
		return object.Page{}, s.wrapError("list", prefix, err)
	}
	return page, nil
}

func (s *Store) decodePage(out *awss3.ListObjectsV2Output) (page object.Page, err error) {
	var key string
	for _, o := range out.Contents {
		key = aws.ToString(o.Key)
		if out.EncodingType == types.EncodingTypeUrl {
			if key, err = url.QueryUnescape(key); err != nil {
				return object.Page{}, err
			}
		}

		size := aws.ToInt64(o.Size)
		folder := size == 0 && strings.HasSuffix(key, "/")
		if key = strings.TrimPrefix(key, s.prefix); !folder {
			page.Items = append(page.Items, object.Info{
				Key: key, Bytes: size, Modified: aws.ToTime(o.LastModified), ETag: aws.ToString(o.ETag),
			})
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
