// Package connlimit protects public listeners from clients that occupy connections (spec 09 §2).
// The listener observes the gRPC or HTTP server behind it to find out which connections are in
// use.
//
//	l, err := connlimit.Listen(ctx, address, "public", limits, metrics)
//	grpc.NewServer(l.GRPC()...).Serve(l)     or     l.HTTP(httpServer).Serve(l)
//
// Invariants:
//   - New connections are always accepted. If there are too many, the one with the lowest
//     priority is closed: first those that never completed a request, then idle ones, then
//     active ones; among these, one of the address with the most connections, and of those
//     the one without progress for the longest time.
//   - All Listeners of a process together keep to ClientFiles, apart from a few connections that each listener can
//     always have. So clients cannot use up the files that the process needs for its own work.
//   - Behind a trusted proxy, Client and the peer of a gRPC call have the address that the proxy names. The headers of
//     all other senders are ignored.
//   - A connection without any data costs only a file descriptor and a goroutine. The server
//     allocates buffers later.
//   - Requests that are not complete in time are cancelled. The memory for incomplete requests
//     of all connections has a limit.
//   - The rate of HTTP/2 frames without a request is limited, and connections that exceed it
//     are closed before the server parses the frames. Fast clients do not reach the limit,
//     because each call, and each response, allows for more frames.
//
// Terms:
//   - A connection is waiting until Accept returns it, and served afterwards. Both sets are slots, which have a limit.
//     The victim is the connection that is evicted to make room. A trusted connection is never evicted for another.
//   - A waiting connection is ready once it has sent a complete request, or a part of a long one (partial). It is
//     single if its request is complete and its address had no other waiting connection.
//   - Early bytes were read before Accept. Held bytes belong to incomplete requests, whose streams are called open.
//   - The cost of a read is the tokens that its frames take from the rate limits. spend and charge take tokens, and
//     return how long the client must wait for them.
package connlimit
