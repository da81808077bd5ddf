mode: split
