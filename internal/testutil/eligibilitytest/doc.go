// Package eligibilitytest has an eligibility.History in memory.
package eligibilitytest
