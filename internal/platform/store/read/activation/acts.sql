SELECT a.id, a.at, a.detail::json, (SELECT detail::json FROM activation.audit WHERE event = 'act_result' AND major = a.id LIMIT 1)
FROM activation.audit AS a
WHERE a.event = 'act' AND a.id < $1
ORDER BY a.id DESC
LIMIT $2
