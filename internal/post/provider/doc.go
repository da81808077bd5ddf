// Package provider selects what computes PoST labels: the machine's cores or OpenCL devices,
// by the ids that users of postcli know (spec 02 §13.1).
//
// A Pool shares the labels of a call among its devices. A device that fails is not used for
// some time; the others compute its labels, or the cores if there are none. Devices returns them
// one by one instead, for a GPU worker or a measurement.
package provider
