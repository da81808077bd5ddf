// Package rewardcmd has the command reward, which shows and exports what a node has earned, and sets where it is paid.
package rewardcmd
