package client_test

import (
	"context"
	"fmt"
	"path/filepath"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/client"
)

// On the node's machine, the private listener accepts the token of the data directory.
func ExampleNew_token() {
	node := startNodeWithToken() // stands in for your node
	defer node.Stop()

	conn, err := client.New(client.Config{
		Address:   node.Address, // such as 127.0.0.1:9093
		TokenFile: filepath.Join(node.Dir, "private-api.token"),
	})
	if err != nil {
		panic(err)
	}
	defer conn.Close()

	status, err := pb.NewNodeServiceClient(conn).GetStatus(context.Background(), &pb.GetStatusRequest{})
	if err != nil {
		panic(err)
	}
	fmt.Println(status.GetNetwork(), "is in layer", status.GetLayer())
	// Output: standalone is in layer 42
}

// Another machine needs a certificate, and a node that runs with --private-api-auth=mtls.
func ExampleNew_certificate() {
	node := startNodeWithTLS() // stands in for your node
	defer node.Stop()

	conn, err := client.New(client.Config{
		Address: node.Address,
		TLS: client.TLS{
			CAFile:     filepath.Join(node.Dir, "ca.crt"),
			CertFile:   filepath.Join(node.Dir, "tls.crt"),
			KeyFile:    filepath.Join(node.Dir, "tls.key"),
			ServerName: "node.example.org",
		},
	})
	if err != nil {
		panic(err)
	}
	defer conn.Close()

	status, err := pb.NewNodeServiceClient(conn).GetStatus(context.Background(), &pb.GetStatusRequest{})
	if err != nil {
		panic(err)
	}
	fmt.Println(status.GetNetwork(), "is in layer", status.GetLayer())
	// Output: standalone is in layer 42
}

// A program that runs as the node's user needs only the data directory.
func ExampleDialSocket() {
	node := startNodeWithSocket() // stands in for your node
	defer node.Stop()

	conn, err := client.DialSocket(context.Background(), filepath.Join(node.Dir, "api", "socket"))
	if err != nil {
		panic(err)
	}
	defer conn.Close()

	status, err := pb.NewNodeServiceClient(conn).GetStatus(context.Background(), &pb.GetStatusRequest{})
	if err != nil {
		panic(err)
	}
	fmt.Println(status.GetNetwork(), "is in layer", status.GetLayer())
	// Output: standalone is in layer 42
}
