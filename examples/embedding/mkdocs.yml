# Lets MkDocs show fenced `ringside` blocks as figures. Only Material for MkDocs needs markdown_extensions.
extra_javascript:
  - { path: "http://localhost:8080/blocks.js", type: module }
markdown_extensions:
  - pymdownx.superfences:
      custom_fences:
        - { name: ringside, class: ringside, format: !!python/name:pymdownx.superfences.fence_code_format }
        - { name: ringside-predict, class: ringside-predict, format: !!python/name:pymdownx.superfences.fence_code_format }
        - { name: ringside-log, class: ringside-log, format: !!python/name:pymdownx.superfences.fence_code_format }
