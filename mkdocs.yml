# The site that `make docs` builds. See docs/development/changing.md.
site_name: Smeshery
site_description: A Spacemesh full node for thousands of identities
site_url: https://smeshery.github.io/smeshery/
site_dir: .build/site
repo_url: https://github.com/smeshery/smeshery
edit_uri: edit/main/docs/
strict: true

# The hooks also make the navigation, from docs/README.md.
hooks:
  - deploy/site/hooks.py

theme:
  name: material
  custom_dir: deploy/site/overrides
  font: false # the theme would load its fonts from Google
  features:
    - navigation.tabs
    - navigation.sections
    - search.highlight

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.magiclink
  - pymdownx.superfences:
      custom_fences:
        # With the class "mermaid", the theme would load that library from a third party.
        - name: mermaid
          class: diagram
          format: !!python/name:pymdownx.superfences.fence_div_format
  - toc:
      permalink: true
      # Headings get the anchors that they have on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
