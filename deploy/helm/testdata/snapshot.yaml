mode: split
snapshot: {url: "https://snapshots.example/history.db.zst?a=1,2", storage: 256Gi}
