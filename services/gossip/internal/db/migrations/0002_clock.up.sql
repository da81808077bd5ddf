ALTER TABLE synced_epochs ALTER synced_at SET DEFAULT clock.now();
