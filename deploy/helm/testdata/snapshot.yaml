mode: split
snapshot: {url: "https://snapshots.example/state.sql.zst?a=1,2", storage: 256Gi}
