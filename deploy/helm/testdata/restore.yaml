mode: split
stopped: true
toolbox: true
