SELECT report, seen FROM activation.workers ORDER BY report->>'place', name LIMIT 1000
