apiVersion: v2
name: evenkeel
description: Records the availability of a cluster, and patches and reboots its nodes in maintenance windows
type: application
# The chart is released with the program.
version: 2.0.0
appVersion: 2.0.0
