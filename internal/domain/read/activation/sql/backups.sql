-- name: recent_backups
SELECT ended_at AS ended, file, identities, error, error_class
FROM activation.backups
WHERE expires_at > clock.now()
ORDER BY ended_at
