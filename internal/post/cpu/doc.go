// Package cpu is the post.Engine that computes labels on the machine's cores. Its threads
// may yield to all others, also to threads of the same process.
//
// Each worker has a labeler, whose lanes are the labels that it computes at once. The trial times the first jobs with
// all lanes and with half of them, and then keeps the faster choice.
package cpu
