// Package cpu is the post.Engine that computes labels on the machine's cores. Its threads
// may yield to all others, also to threads of the same process.
package cpu
