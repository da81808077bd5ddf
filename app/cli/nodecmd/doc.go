// Package nodecmd has the commands status and peers, and the commands of node that call a running node.
package nodecmd
