package object

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/assaydb/assay/storage/errs"
)

// MaxBatchKeys is the most objects that S3 deletes in one request.
const MaxBatchKeys = 1000

// BatchDeleter is a Store that may be able to delete many objects in one request.
type BatchDeleter interface {
	// DeleteBatch removes up to MaxBatchKeys objects, and returns the error of each key that the store refused. If the
	// request fails as a whole, any of the objects may be gone. errors.ErrUnsupported means that the caller must delete
	// them one by one.
	DeleteBatch(ctx context.Context, keys []string) (refused map[string]error, err error)
}

var _ BatchDeleter = (*S3)(nil)

// DeleteBatch implements BatchDeleter.
func (s *S3) DeleteBatch(ctx context.Context, keys []string) (map[string]error, error) {
	refused := map[string]error{}
	if len(keys) == 0 {
		return refused, nil
	}

	batch := &types.Delete{Quiet: aws.Bool(true)}
	for _, key := range keys {
		// XML would turn these characters into others, and so name another object.
		if CheckKey(key) != nil || strings.ContainsAny(key, "\ufffd\ufffe\uffff") {
			return nil, errors.ErrUnsupported
		}
		batch.Objects = append(batch.Objects, types.ObjectIdentifier{Key: aws.String(s.prefix + key)})
	}

	in := &s3.DeleteObjectsInput{Bucket: &s.bucket, Delete: batch}
	out, err := s.client.DeleteObjects(ctx, in, s3.WithAPIOptions(replaceChecksumWithMD5))
	switch statusOf(err) {
	case http.StatusNotImplemented, http.StatusMethodNotAllowed, http.StatusBadRequest, http.StatusNotFound,
		http.StatusForbidden: // the request names only the bucket, so a policy for a prefix may not cover it
		return nil, errors.ErrUnsupported
	}
	if err != nil {
		return nil, s.wrapError("delete", keys[0], err)
	}

	for _, e := range out.Errors {
		key := strings.TrimPrefix(aws.ToString(e.Key), s.prefix)
		cause := &smithy.GenericAPIError{Code: aws.ToString(e.Code), Message: aws.ToString(e.Message)}
		if err := s.wrapError("delete", key, cause); !errs.Is(err, errs.NotFound) {
			refused[key] = err
		}
	}
	return refused, nil
}

// replaceChecksumWithMD5 sends Content-MD5 instead of the SDK's CRC-32. AWS takes either for a batch of deletes, but
// MinIO before 2025 and some other servers insist on the former.
func replaceChecksumWithMD5(stack *middleware.Stack) error {
	if _, err := stack.Finalize.Remove("AWSChecksum:ComputeInputPayloadChecksum"); err != nil {
		return err
	}
	return smithyhttp.AddContentChecksumMiddleware(stack)
}
