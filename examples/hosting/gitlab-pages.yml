# Publishes the site on GitLab Pages, which serves the .br and .gz files by itself. Not tested.
pages:
  image: rust:1.95
  script:
    - make page ADDRESS="$CI_PAGES_URL" REPOSITORY="$CI_PROJECT_URL"
    - rm -r public && mv dist public
  artifacts: { paths: [public] }
