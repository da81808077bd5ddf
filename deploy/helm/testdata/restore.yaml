shape: split
stopped: true
toolbox: true
