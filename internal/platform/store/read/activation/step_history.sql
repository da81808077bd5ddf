SELECT publish_epoch, step, began, failure
FROM activation.step_history
WHERE node_id = $1 AND (publish_epoch = 0 OR publish_epoch BETWEEN $2 AND $3)
ORDER BY began
