ALTER TABLE outbox ALTER created_at SET DEFAULT clock.now();
