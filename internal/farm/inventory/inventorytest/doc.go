// Package inventorytest draws accidents and commands for a farm, follows all advice of the node, and checks the files:
// no good label is lost without a true confirmation, none is computed while a verified copy is reachable, and an
// identity with a good copy proves. The same sequences run on a model, and on real workers.
package inventorytest
