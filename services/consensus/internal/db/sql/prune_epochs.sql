WITH prepared AS (DELETE FROM prepared_sets WHERE epoch < $1),
	scheduled AS (DELETE FROM schedules WHERE epoch < $1)
DELETE FROM activesets WHERE epoch < $1
