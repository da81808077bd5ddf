-- compatible from: 0008
-- The table accepts only the names of smeshery.v1.IdentityState, so that no client meets a state without a name.
-- NOT VALID leaves the existing rows as they are.
ALTER TABLE steps ADD CONSTRAINT identity_state CHECK (step IN (
	'pending',
	'waiting_for_data', 'initializing', 'initial_proof', 'waiting_for_sync', 'waiting_for_window', 'registering',
	'waiting_for_poet', 'proving', 'waiting_to_publish', 'publishing', 'published',
	'stopped', 'halted', 'retired', 'no_key', 'chain_broken'
)) NOT VALID;
