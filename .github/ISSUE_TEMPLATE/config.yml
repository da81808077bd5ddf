# Questions fit neither form, so an empty issue stays possible.
blank_issues_enabled: true
contact_links:
  - name: Report a vulnerability
    url: https://github.com/smeshery/smeshery/blob/main/SECURITY.md
    about: Please report it privately, and not in an issue.
  - name: Look up a problem that your node reports
    url: https://github.com/smeshery/smeshery/blob/main/docs/reference/problems.md
    about: The runbook explains each problem, and says what to do.
