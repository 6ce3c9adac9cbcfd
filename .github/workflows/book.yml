# Publishes the students' edition of the book. Under Settings → Pages, the source must be "GitHub Actions".
name: Book

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          install: build book
      # The 404 page finds its styles and links only if mdBook knows the site's path: /REPOSITORY/, or / on a domain of its own.
      # The front page's preview image needs the whole address.
      - name: Set the book's address
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          url=$(gh api "repos/$GITHUB_REPOSITORY/pages" --jq .html_url)
          url=${url%/}/
          echo "MDBOOK_OUTPUT__HTML__SITE_URL=/${url#*://*/}" >> "$GITHUB_ENV"
          echo "SPLITBRAIN_BOOK_URL=$url" >> "$GITHUB_ENV"
      # The book tells its readers to clone this repository, which they can do only if it is public.
      - name: Set the repository's address
        if: github.event.repository.visibility == 'public'
        run: echo "MDBOOK_OUTPUT__HTML__GIT_REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >> "$GITHUB_ENV"
      # To publish no hunts, add --no-hunts.
      - run: PATH="$PATH:$PWD/target/tools/bin" cargo xtask book
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/book/book

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
