// Package quota shares a bounded resource among holders that may be greedy.
//
// A holder gets no more than it leaves free. One gets half, n greedy ones 1/(n+1) each, and as much is left for a new
// one.
package quota
