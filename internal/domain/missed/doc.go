// Package missed finds the ATXs that local identities can no longer publish, and the cause of each.
//
// Activation calls Find at its start and soon after each deadline, and stores the result once. So a cause follows from
// what was known at the time of the loss, and nothing that happens later changes it.
package missed
