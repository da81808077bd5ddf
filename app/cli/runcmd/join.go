package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"strings"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

// joinText is a part of the help of each worker.
const joinText = `HOST:PORT is the node's --worker-listener; separate replica addresses with commas. Run
"smeshery worker invite" on the node to get this command with a token. The token is only needed on the first
start, to obtain the worker's certificate.`

// joinFlags are the flags with which a worker of any role joins its node.
type joinFlags struct {
	role             string
	token, tokenFile string
}

func newJoinFlags(set *pflag.FlagSet, role string) *joinFlags {
	f := &joinFlags{role: role}
	set.StringVar(&f.token, "token", "",
		"invitation `token`; ignored if the --token-file exists or the token has been used")
	set.StringVar(&f.tokenFile, "token-file", "",
		"token `file`; the worker waits for it, and rejoins when it contains a new token")
	return f
}

func (f *joinFlags) validate(addresses string) error {
	for address := range strings.SplitSeq(addresses, ",") {
		if host, port, _ := net.SplitHostPort(address); host == "" || port == "" {
			return command.Usagef("%q, expected the HOST:PORT of the node's --worker-listener", address)
		}
	}
	if f.token == "" {
		return nil
	}
	if _, err := enrollment.ParseToken(f.token); err != nil {
		return command.Usagef("--token: %v", err)
	}
	return nil
}

func (f *joinFlags) readToken() (string, error) {
	if f.tokenFile == "" {
		return f.token, nil
	}
	text, err := textfile.Read(f.tokenFile, textfile.Small)
	if errors.Is(err, fs.ErrNotExist) {
		return f.token, nil
	}
	return strings.TrimSpace(string(text)), err
}

// membership is a worker that has joined.
type membership struct {
	*workerport.Member
	server string
	node   node.Joined
}

// logIn returns when the data directory has a certificate. The caller must run the member.
func (f *joinFlags) logIn(ctx context.Context, addresses, dir string, log *slog.Logger) (membership, error) {
	if err := f.validate(addresses); err != nil {
		return membership{}, err
	}
	member := workerport.NewMember(workerport.MemberConfig{
		Addresses: addresses, Dir: dir, Role: f.role, Token: f.readToken, FixedToken: f.tokenFile == "",
	})
	worker, err := member.AwaitLogIn(ctx, log)
	if errors.Is(err, workerport.ErrNoToken) {
		return membership{}, command.Usagef(`--token is missing, and %s has no certificate; `+
			`run "smeshery worker invite NAME --role %s" on the node`, dir, f.role)
	}
	if err != nil {
		return membership{}, fmt.Errorf("join the node: %w", err)
	}
	return membership{Member: member, server: worker.Server, node: node.Joined{Addresses: addresses, Role: f.role}}, nil
}
