# Values for GPU workers on AMD or Intel cards. Device plugins pass the device files with the owner that they have on
# the server, which is usually root:render with the mode 660.
operator:
  gpuWorkers:
    securityContext:
      # The group's number differs among servers. List each that `stat -c %g /dev/dri/renderD128` prints on yours.
      supplementalGroups: [109, 110]
