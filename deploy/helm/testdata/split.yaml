shape: split
