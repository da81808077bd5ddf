INSERT INTO layers (layer, applied_block, state_root, executed, ineffective)
SELECT * FROM unnest($1::bigint[], $2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[]) ORDER BY 1
RETURNING layer, seq
