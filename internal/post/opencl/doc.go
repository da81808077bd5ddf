// Package opencl is the post.Engine that computes labels on OpenCL devices: GPUs, and other
// devices with a driver (spec 02 §13).
//
// libOpenCL is loaded when devices are listed, without cgo. If it is missing, Devices
// returns ErrUnavailable, which names what to install.
//
// A call is one request for labels. The device computes it in launches, each of which is one run of the kernel.
//
// The kernel has variants. The first call for a scrypt cost searches the fastest that works on the device, for three
// minutes at most, and stores it. Examine measures one variant in full. A launch has as many labels as fit into the
// memory and into half a second.
//
// Invariants:
//   - Labels of each launch are recomputed on the CPU. A wrong one fails the call.
//   - The driver is only called on goroutines that Labels does not wait for without a time
//     limit: a device that hangs gives ErrHung.
//   - After an error the device is closed and opened again.
//
// Terms:
//   - A work item computes one label, and local is the number of work items in a group.
//   - scrypt stores states of 128 bytes, which are a label's scratch memory. With a gap, only every gap-th state is
//     stored.
//   - The width of a launch is its number of labels, and the share is how many of them use one scratch buffer.
//   - A call is abandoned when Labels no longer waits for it. own records an OpenCL object for its later release.
package opencl
