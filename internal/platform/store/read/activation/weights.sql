SELECT node_id, a.weight FROM activation.steps JOIN activation.atxs AS a USING (node_id) WHERE a.publish_epoch = $1
