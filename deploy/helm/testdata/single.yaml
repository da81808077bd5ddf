shape: single
