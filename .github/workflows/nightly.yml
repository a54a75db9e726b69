# The schedule has its own file, because GitHub disables each file with a schedule after 60 days without activity.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml # sees the event "schedule", and so also soaks
