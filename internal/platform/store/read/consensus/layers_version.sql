-- The version of the list of layers. It consists of the last applied layer, which identifies all
-- applied ones because there are no gaps, of the last block, and of the layers below and above
-- these that only consensus has.
SELECT hashtextextended(concat(
	(SELECT concat(seq, ' ', layer, ' ', applied_block, ' ', state_root) FROM state.layers ORDER BY seq DESC LIMIT 1), '/',
	(SELECT concat(seq, ' ', id) FROM state.blocks ORDER BY seq DESC LIMIT 1), '/',
	(SELECT sum(hashint8extended(layer, 0)) FROM consensus.layers WHERE layer < coalesce((SELECT min(layer) FROM state.layers), 0)), '/',
	(SELECT sum(hashint8extended(layer, 0)) FROM consensus.layers WHERE layer > coalesce((SELECT max(layer) FROM state.layers), -1))
), 0)
