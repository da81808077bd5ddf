package walletcmd

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/wallet"
)

// readNewPassword returns the first line of a file, with all its blanks.
func readNewPassword(path string) (string, error) {
	text, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return "", err
	}
	password := firstLine(text)
	switch {
	case password == "" && len(bytes.TrimSpace(text)) > 0:
		return "", fmt.Errorf("%s: line 1 is empty, so the wallet would have no password; put the password there", path)
	case strings.ContainsAny(password, "\r\ufeff"+string(utf8.RuneError)):
		return "", fmt.Errorf("%s: line 1 has an invisible or damaged character; save the file as UTF-8", path)
	}
	return password, nil
}

// openWithPasswordFile tries the text of the file's first line, and then its undecoded bytes, with which release 0.4.0
// encrypted wallets. The file is read once, because it may be a pipe.
func openWithPasswordFile(file *wallet.File, path string) (wallet.Secrets, error) {
	raw, err := textfile.ReadRaw(path, textfile.Small)
	if err != nil {
		return wallet.Secrets{}, err
	}
	text, notText := textfile.Decode(raw)
	if notText == nil {
		secrets, err := wallet.Open(file, firstLine(text))
		if !errors.Is(err, wallet.ErrPassword) {
			return secrets, err
		}
	}
	secrets, err := wallet.Open(file, firstLine(raw))
	switch password := firstLine(text); {
	case !errors.Is(err, wallet.ErrPassword):
	case notText != nil:
		err = fmt.Errorf("--password-file %s: %w", path, notText)
	case password != strings.TrimSpace(password):
		err = fmt.Errorf("wrong password; line 1 of %s begins or ends with a blank, which is part of it", path)
	}
	return secrets, err
}

func firstLine(text []byte) string {
	line, _, _ := strings.Cut(string(text), "\n")
	return strings.TrimSuffix(line, "\r")
}
