package serve

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

const (
	// MinToken is the least length of a token, so that it cannot be guessed.
	MinToken = 32
	// tokenTimeout is how long requests wait for the disk of a token.
	tokenTimeout = 2 * time.Second
)

// TokenFiles reads tokens. The zero value is ready for concurrent use.
type TokenFiles struct {
	// last has the content of each file, so that operators can still see their node while its disk hangs.
	last sync.Map
}

// Read returns the token in a file. After an error, callers accept no token: a failed attempt to replace a leaked
// token must not leave it valid.
func (f *TokenFiles) Read(file string) (string, error) {
	content, err := f.content(file)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(content))
	if len(token) < MinToken {
		return "", fmt.Errorf("%s must have at least %d characters; generate them with openssl rand -hex 32",
			file, MinToken)
	}
	return token, nil
}

func (f *TokenFiles) content(file string) ([]byte, error) {
	content, err := diskwatch.Run(context.Background(), file, tokenTimeout, func(context.Context) ([]byte, error) {
		defer diskwatch.Call(file)()
		content, err := textfile.Read(file, textfile.Small)
		f.last.Store(file, content)
		return content, err
	})
	if last, known := f.last.Load(file); known && errors.Is(err, diskwatch.ErrHung) {
		return last.([]byte), nil
	}
	return content, err
}
